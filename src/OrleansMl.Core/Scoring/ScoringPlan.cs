using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Scoring;

/// <summary>The input and output columns for scoring a dataset version with a model. Validated at submission, and identical when the job runs.</summary>
public sealed class ScoringPlan
{
    private static readonly DatasetColumn[] IdColumns =
    [
        new() { Name = "prediction_id", Kind = ColumnKind.Text },
        new() { Name = "prediction_row", Kind = ColumnKind.Integer },
    ];

    private ScoringPlan(
        RowInputs rows,
        OutputColumns outputs,
        IReadOnlyList<DatasetColumn> kept,
        bool hasIds
    )
    {
        Rows = rows;
        Outputs = outputs;
        Kept = kept;
        Schema = [.. kept, .. outputs.Columns, .. hasIds ? IdColumns : []];
        Read = [.. rows.Columns, .. kept];
    }

    /// <summary>The path from the rows to the model's inputs.</summary>
    public RowInputs Rows { get; }

    /// <summary>The model's inputs by column.</summary>
    public DatasetInputs Inputs => Rows.Mapping;

    /// <summary>The model's outputs as columns.</summary>
    public OutputColumns Outputs { get; }

    /// <summary>Source columns copied to the result.</summary>
    public IReadOnlyList<DatasetColumn> Kept { get; }

    /// <summary>The columns of the result.</summary>
    public IReadOnlyList<DatasetColumn> Schema { get; }

    /// <summary>The columns to read: the inputs', then those kept.</summary>
    public IReadOnlyList<DatasetColumn> Read { get; }

    /// <summary>Checks that the rows can be scored.</summary>
    /// <exception cref="InvalidInputException">A column or output doesn't fit; the message names it.</exception>
    public static ScoringPlan Of(
        ModelSignature signature,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> keep,
        string prefix
    ) => Of(new RowInputs(signature, new RowSource("the dataset", schema)), keep, prefix);

    /// <summary>Checks that the rows can be scored, with the features that they are joined with.</summary>
    /// <exception cref="InvalidInputException">A column or output does not fit; the message names it.</exception>
    public static ScoringPlan Of(
        RowInputs rows,
        IReadOnlyList<string> keep,
        string prefix,
        bool hasIds = false
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        ArgumentNullException.ThrowIfNull(keep);
        var schema = rows.Source.Schema;
        List<DatasetColumn> kept =
        [
            .. keep.Select(name =>
                schema.FirstOrDefault(column => column.Name == name)
                ?? throw new InvalidInputException(
                    $"keep: the dataset has no column '{name}'; it has {string.Join(", ", schema.Select(c => $"'{c.Name}'"))}."
                )
            ),
        ];
        if (hasIds && Array.Find(IdColumns, column => keep.Contains(column.Name)) is { } taken)
            throw new InvalidInputException(
                $"keep: 'prediction_ids' adds its own column '{taken.Name}'. Remove that name from 'keep'."
            );

        var plan = new ScoringPlan(rows, OutputColumns.Of(rows.Signature, prefix), kept, hasIds);
        var twice = plan.Schema.GroupBy(column => column.Name).FirstOrDefault(g => g.Count() > 1);
        return twice is null && plan.Schema.All(c => c.Name != DatasetSplits.ColumnName)
            ? plan
            : throw new InvalidInputException(
                $"keep: two columns of the scored dataset would have the name '{twice?.Key ?? DatasetSplits.ColumnName}'. To avoid the duplicate name, set a prefix for the model's output columns."
            );
    }
}
