using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Tensors;

/// <summary>A table whose rows a model scores.</summary>
/// <param name="Name">The table's name in messages.</param>
public sealed record RowSource(string Name, IReadOnlyList<DatasetColumn> Schema)
{
    /// <summary>Whether it is an uploaded file, whose cells are parsed as the model needs them. A dataset's columns have fixed types.</summary>
    public bool IsFile { get; init; }

    /// <summary>The <see cref="RowInputs.FeatureSources"/> of an earlier resolution, to join the same versions again; null: the newest.</summary>
    public IReadOnlyList<string>? FeatureSources { get; init; }

    /// <summary>The time at which rows without a time column get their features; null: the current time.</summary>
    public DateTimeOffset? Now { get; init; }

    /// <summary>Whether columns may fill an imported model's input in their order. Set it only if the user is shown <see cref="DatasetInputs.Note"/>.</summary>
    public bool AllowsOrder { get; init; }

    /// <summary>A column with true values, which is left out when columns are matched by their order.</summary>
    public string? Target { get; init; }

    /// <summary>The <see cref="KeptColumns"/> to pass on with the rows, as far as the table has them.</summary>
    public IReadOnlyList<string> Kept { get; init; } = [];

    /// <summary>The dataset version that holds the rows, if any.</summary>
    public DatasetManifest? Dataset { get; init; }

    /// <summary>What to do with personal data before the join and the model see it; null: nothing.</summary>
    public InputProtection? Protection { get; init; }

    /// <summary>Returns the rows of a dataset version.</summary>
    public static RowSource Of(DatasetManifest dataset)
    {
        ArgumentNullException.ThrowIfNull(dataset);
        return new RowSource($"{dataset.Id}", dataset.Schema) { Dataset = dataset };
    }

    /// <summary>Returns the column as it is read for a tensor: in a file, a column that looks numeric is text to a text input.</summary>
    public DatasetColumn ReadFor(Contracts.Models.TensorSignature tensor, DatasetColumn column)
    {
        ArgumentNullException.ThrowIfNull(column);
        if (column.Shape.Count == 0 && Protection?.Protects(column.Name) is true)
            return column with { Kind = ColumnKind.Text, TruthWords = [] };
        if (IsFile && column.Kind is ColumnKind.Tensor && tensor.Datatype is TensorDatatypes.Bytes)
            column = column with { Shape = [] };
        if (!IsFile || column.Shape.Count > 0 || column.Kind is ColumnKind.ImageFile)
            return column;

        return column with
        {
            TruthWords = [],
            Kind = tensor switch
            {
                { Kind: ColumnKind.Date } => ColumnKind.Date,
                { Datatype: TensorDatatypes.Bytes } => ColumnKind.Text,
                { Datatype: "BOOL" } => ColumnKind.Boolean,
                // Booleans with missing values, which BOOL cannot represent.
                { Kind: ColumnKind.Boolean, Datatype: "FP32" } => ColumnKind.Boolean,
                // Other tools train on a data frame's booleans as 0 and 1.
                { Dimensions: not null } when column.Kind is ColumnKind.Boolean =>
                    ColumnKind.Boolean,
                { Datatype: "FP16" or "FP32" or "FP64" or "BF16" } => ColumnKind.Number,
                // Data frames write 1.0 for 1 in an integer column with missing values.
                _ => column.Kind is ColumnKind.Integer ? ColumnKind.Integer : ColumnKind.Number,
            },
        };
    }
}
