using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Tensors;

/// <summary>The rows of a file or dataset whose predictions are streamed back together with the rows' own values.</summary>
public sealed class TableInputs
{
    /// <summary>Finds the columns with true values.</summary>
    /// <param name="inputs">The path from the rows to the model's inputs.</param>
    public TableInputs(RowInputs inputs)
    {
        ArgumentNullException.ThrowIfNull(inputs);
        Inputs = inputs;
        var source = inputs.Source;

        List<(TensorSignature, DatasetColumn)> truths = [];
        foreach (var output in inputs.Signature.Outputs)
        {
            if (
                source.Schema.FirstOrDefault(column =>
                    column.Name == (output.Column ?? output.Name)
                )
                is not { Kind: not ColumnKind.Image } truth
            )
                continue;
            // Dates can only be class labels, which are text.
            var column = source.ReadFor(
                // An imported classifier's output may hold scores or class numbers where the table has class names.
                PredictsImportedClass(output, inputs.Signature)
                    ? output with
                    {
                        Datatype = TensorDatatypes.Bytes,
                    }
                    : output,
                truth
            );
            truths.Add(
                (
                    output,
                    column.Kind is ColumnKind.Date ? column with { Kind = ColumnKind.Text } : column
                )
            );
        }
        Truths = truths;

        Columns =
        [
            .. inputs.Columns.Concat(Truths.Select(truth => truth.Column)).Select(Typed),
            .. source
                .Schema.Where(column => source.IsFile || column.Shape.Count == 0)
                .Select(column => new TableColumn(column.Name, null)),
        ];
        Written = inputs.Columns.Count + truths.Count;
    }

    /// <summary>The path from the rows to the model's inputs.</summary>
    public RowInputs Inputs { get; }

    /// <summary>The columns to read: the inputs, then <see cref="Truths"/>, then every column verbatim.</summary>
    public IReadOnlyList<TableColumn> Columns { get; }

    /// <summary>The model outputs for which the file contains ground truth.</summary>
    public IReadOnlyList<(TensorSignature Output, DatasetColumn Column)> Truths { get; }

    /// <summary>The index of the first ground-truth column in <see cref="Columns"/>.</summary>
    public int True => Inputs.Columns.Count;

    /// <summary>The index of the first verbatim column in <see cref="Columns"/>.</summary>
    public int Written { get; }

    /// <summary>Lists the column names that an input file for the model may use.</summary>
    public static IReadOnlyList<string> Names(ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(signature);
        return
        [
            .. PackedInputs
                .Expand(signature)
                .Inputs.Concat(signature.Outputs)
                .SelectMany(tensor => new[] { tensor.Name, tensor.Column ?? tensor.Name })
                .Distinct(),
        ];
    }

    /// <summary>Converts some rows of a batch to tensors. A cell that cannot be parsed costs only its row.</summary>
    /// <param name="batch">The batch as it was read.</param>
    /// <param name="joined">The same batch with its features.</param>
    /// <param name="rows">The rows' positions in the batch.</param>
    public async Task<InputRows> ReadAsync(
        TableBatch batch,
        InputBatch joined,
        int[] rows,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(batch);
        ArgumentNullException.ThrowIfNull(joined);
        ArgumentNullException.ThrowIfNull(rows);
        if (batch.Unread.Count == 0)
            return await joined.ReadAsync(rows, cancellationToken);
        var inputs = Inputs.Columns.Select(column => column.Name).ToHashSet();
        var unread = batch
            .Unread.Where(cell => inputs.Contains(cell.Column))
            .DistinctBy(cell => cell.Row)
            .ToDictionary(cell => cell.Row);
        var read = await joined.ReadAsync(
            [.. rows.Where(row => !unread.ContainsKey(row))],
            cancellationToken
        );
        return read with
        {
            Refused =
            [
                .. read
                    .Refused.Concat(
                        rows.Where(unread.ContainsKey)
                            .Select(row => new CellNote(
                                row,
                                unread[row].Column,
                                $"'{unread[row].Column}' is '{unread[row].Text}', expected {Expected(unread[row].Expected)}"
                            ))
                    )
                    .OrderBy(note => note.Row),
            ],
        };
    }

    /// <summary>Returns the request for a column with its own type.</summary>
    public static TableColumn Typed(DatasetColumn column)
    {
        ArgumentNullException.ThrowIfNull(column);
        return new(column.Name, column.Kind);
    }

    private static bool PredictsImportedClass(TensorSignature output, ModelSignature signature) =>
        output.Name == signature.LabelOutput
        || (
            output is { Dimensions: not null, Column: not null } && signature.ClassLabels.Count > 0
        );

    private static string Expected(ColumnKind kind) =>
        kind switch
        {
            ColumnKind.Integer => "an integer",
            ColumnKind.Boolean => "true or false",
            ColumnKind.Date => "a date",
            ColumnKind.Tensor => "a list of numbers such as [1, 2, 3]",
            ColumnKind.ImageFile =>
                "the path of an existing image file within the size limit (Data:MaxBytesPerValue)",
            _ => "a number",
        };
}
