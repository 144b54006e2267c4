using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Outcomes;

/// <summary>The columns of the datasets that continuous training writes.</summary>
public static class OutcomeColumns
{
    public static DatasetColumn Id { get; } = Create(OutcomeSource.IdColumn, ColumnKind.Text);

    public static DatasetColumn Row { get; } = Create(OutcomeSource.RowColumn, ColumnKind.Integer);

    public static DatasetColumn Time { get; } = Create(OutcomeSource.TimeColumn, ColumnKind.Date);

    /// <summary>When the outcome arrived. Missing for a default outcome, an implied label, and where that is unknown.</summary>
    public static DatasetColumn KnownAt { get; } =
        Create(OutcomeSource.KnownAtColumn, ColumnKind.Date);

    /// <summary>What a row counts for, in addition to a weight of the user's. A missing one is 1.</summary>
    public static DatasetColumn Weight { get; } =
        Create(OutcomeSource.WeightColumn, ColumnKind.Number);

    /// <summary>The losses and costs that reports sum up; see <see cref="RowScores"/>.</summary>
    public static DatasetColumn Scores { get; } =
        new()
        {
            Name = OutcomeSource.ScoresColumn,
            Kind = ColumnKind.Vector,
            Shape = [RowScores.Length],
        };

    /// <summary>The cause for which a row is held back. Only the held dataset has it.</summary>
    public static DatasetColumn Cause { get; } = Create(OutcomeSource.CauseColumn, ColumnKind.Text);

    public static bool IsOwn(string name) => OutcomeSource.Columns.Contains(name);

    /// <summary>Returns the columns for outcomes that follow some rows: theirs, the kept ones and those of the prediction.</summary>
    /// <param name="isUpgrading">Whether silos of the previous release may run, which know no arrivals, weights or scores.</param>
    public static IReadOnlyList<DatasetColumn> Of(
        IReadOnlyList<DatasetColumn> earlier,
        RetrainedTask task,
        RetrainingPolicy policy,
        bool isUpgrading = false
    )
    {
        var trained = task.Inputs.Concat(task.Weights).Append(task.Label).ToHashSet();
        var kept = KeptColumns.Of(policy).Except(trained).ToList();

        // When a label was known can reveal it, and a training on these rows would not know to leave that column out.
        var knownAt =
            task.Config.Outcomes?.KnownAt is { } known && !kept.Contains(known) ? known : null;

        // Columns that no request has stay too, because an erasure finds the earlier rows by them. A key may be any text.
        var columns = earlier
            .Where(column =>
                !IsOwn(column.Name)
                && column.Name != knownAt
                && (trained.Contains(column.Name) || IsScalar(column))
            )
            .Select(column =>
                kept.Contains(column.Name) && column.Kind is not ColumnKind.Date
                    ? Create(column.Name, ColumnKind.Text)
                    : column
            );
        return
        [
            .. columns.UnionBy(kept.Select(name => Create(name, ColumnKind.Text)), column =>
                column.Name
            ),
            Id,
            Row,
            Time,
            .. isUpgrading ? [] : new[] { KnownAt, Weight, Scores },
        ];
    }

    /// <summary>Returns columns that can take the rows of another dataset, in which an integer column may have got fractions.</summary>
    public static IReadOnlyList<DatasetColumn> Widen(
        IReadOnlyList<DatasetColumn> schema,
        DatasetManifest? other
    ) =>
        [
            .. schema.Select(column =>
                column.Kind is ColumnKind.Integer
                && other?.Schema.FirstOrDefault(each => each.Name == column.Name)?.Kind
                    is ColumnKind.Number
                    ? column with
                    {
                        Kind = ColumnKind.Number,
                    }
                    : column
            ),
        ];

    /// <summary>Returns how many of a dataset's rows are outcomes.</summary>
    public static long CountOutcomes(DatasetManifest? rows) =>
        rows?.Statistics.Sum(split =>
            split.Rows
            - split.Columns.Where(column => column.Column == Id.Name).Sum(column => column.Missing)
        )
        ?? 0;

    /// <summary>Returns whether two lists of columns store their values alike.</summary>
    public static bool AreSame(
        IReadOnlyList<DatasetColumn> one,
        IReadOnlyList<DatasetColumn> other
    ) =>
        one.Select(column => (column.Name, column.Kind))
            .SequenceEqual(other.Select(column => (column.Name, column.Kind)));

    /// <summary>Returns the prediction of each row; a null ID for the rows of the first training.</summary>
    public static (string Id, long Row)[] Identify(
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        var ids = batch.Columns[IndexOf(schema, Id.Name)].Texts!;
        var rows = batch.Columns[IndexOf(schema, Row.Name)].Integers!;
        return [.. Enumerable.Range(0, batch.Rows).Select(row => (ids[row]!, rows[row]))];
    }

    /// <summary>Returns the position of a column; -1 if there is none.</summary>
    public static int IndexOf(IReadOnlyList<DatasetColumn> schema, string name) =>
        schema.ToList().FindIndex(column => column.Name == name);

    internal static bool IsScalar(DatasetColumn column) =>
        column.Kind
            is ColumnKind.Number
                or ColumnKind.Integer
                or ColumnKind.Boolean
                or ColumnKind.Text
                or ColumnKind.Date;

    private static DatasetColumn Create(string name, ColumnKind kind) =>
        new()
        {
            Name = name,
            Kind = kind,
            Nullable = true,
        };
}
