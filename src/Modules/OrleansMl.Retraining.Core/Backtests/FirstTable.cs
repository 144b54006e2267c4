using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Core.Outcomes.Leaks;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Retraining.Core.Tables;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>The table as an export at the start of a replay would have had it: the earlier rows, and only the labels known by then.</summary>
internal sealed class FirstTable
{
    private const int MinLabels = 10;

    private readonly ReplayShards _shards;
    private readonly DatasetManifest _exported;
    private readonly MatureLabels? _labels;

    /// <param name="config">With the loop's default outcome.</param>
    /// <exception cref="InvalidInputException">Too few labels were known.</exception>
    public FirstTable(
        ReplayTable table,
        ReplayClock clock,
        TrainingConfig config,
        ReplayShards shards
    )
    {
        _shards = shards;
        var dataset = new ReplayDataset(shards, table.Dataset.Id.Name);
        var rows = BatchRows.Slice(table.Rows, 0, clock.FirstRow);
        foreach (var column in new[] { table.Label, config.Outcomes?.KnownAt }.OfType<string>())
            rows = OutcomeBatches.Replace(rows, table.Schema, column, (row, cell) =>
                table.KnownAt[row] < clock.Start ? cell : null
            );

        var (splits, split) = Split(rows, table.Schema, table.Dataset.Splits);
        var exported = dataset.Replace(table.Schema, [split], splits);
        var labels = MatureLabels.Find(config, exported, columns => shards.Read(exported, columns));
        _exported = exported;
        _labels = labels;
        Rows = exported;
        Delays = labels?.Delays;

        // All rows have what was set later, so a leak would make every prediction look perfect. A hidden label would excuse it.
        var leaks = LeakedInput.Find(config, table.Dataset, labels, columns =>
            [Select(table.Rows, table.Schema, columns)]
        );
        var mature = labels is { Changes: true } ? labels : null;
        if (mature is not null || leaks.Count > 0)
        {
            Rows = dataset.Replace(
                table.Schema,
                Read()
                    .Select(batch =>
                        leaks.Aggregate(
                            mature?.Apply(batch, exported.Schema) ?? batch,
                            (rest, leak) => leak.RemoveFrom(rest, exported.Schema)
                        )
                    ),
                mature?.Splits ?? splits
            );
            Note = string.Join(
                ' ',
                leaks.Select(leak => leak.Note).Prepend(mature?.Note).OfType<string>()
            );
        }

        Labels = Rows
            .Statistics.SelectMany(each => each.Columns)
            .Where(column => column.Column == table.Label)
            .Sum(column => column.Count);
        if (Labels < MinLabels)
            throw new InvalidInputException(
                FormattableString.Invariant(
                    $"start: expected at least {MinLabels} rows whose labels were known and mature at {ReplayClock.Format(clock.Start)}, got {Labels} of {rows.Rows:N0} earlier rows. Choose a later start."
                )
            );
    }

    /// <summary>The rows of the first training, with their mature labels.</summary>
    public DatasetManifest Rows { get; }

    /// <summary>How many of them have a label.</summary>
    public long Labels { get; }

    /// <inheritdoc cref="MatureLabels.Delays"/>
    public OutcomeDelays? Delays { get; }

    /// <summary>Says which labels or inputs were left out or filled in; null if none were.</summary>
    public string? Note { get; }

    /// <summary>
    /// Returns the label against which each row of a table is scored. If labels are missing, those of the table's newest rows can be as
    /// biased as a first table's, so the same rule applies.
    /// </summary>
    public static (GroundTruth?[] Labels, string? Note) FindScoredLabels(
        ReplayTable table,
        TrainingConfig config
    )
    {
        var rows = table.Rows;
        var labels = Enumerable.Range(0, rows.Rows).Any(row => table.LabelOf(rows, row) is null)
            ? MatureLabels.Find(config, table.Dataset with { Splits = new() }, ReadColumns)
            : null;
        var scored = labels?.ChangeLabels(rows, table.Schema) ?? rows;
        return (
            [.. Enumerable.Range(0, rows.Rows).Select(row => table.LabelOf(scored, row))],
            labels is { Changes: true } ? $"At the end of the table: {labels.Note}" : null
        );

        IEnumerable<DatasetBatch> ReadColumns(IReadOnlyList<string> names) =>
            [Select(rows, table.Schema, names)];
    }

    /// <summary>Returns the rows that the training has not learned, and that await their outcomes as predictions.</summary>
    /// <inheritdoc cref="TableCases.Find" path="/param"/>
    public List<TableCase> FindCases(
        RetrainedTask task,
        DateTimeOffset exportedAt,
        DateTimeOffset oldest
    ) =>
        new TableCases(task, _exported, _labels, key: null, columns =>
            _shards.Read(_exported, columns)
        )
            .Find(exportedAt, oldest)
            .Where(each => !each.Row.IsLearned)
            .ToList();

    /// <summary>Streams all columns of <see cref="Rows"/>.</summary>
    public IEnumerable<DatasetBatch> Read() =>
        _shards.Read(Rows, [.. Rows.Schema.Select(column => column.Name)]);

    private static DatasetBatch Select(
        DatasetBatch rows,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> names
    ) =>
        rows with
        {
            Columns = [.. names.Select(name => rows.Columns[OutcomeColumns.IndexOf(schema, name)])],
        };

    /// <summary>A split by time would hold out only rows after the start, so its boundaries are chosen again.</summary>
    private static (SplitPolicy Policy, DatasetBatch Rows) Split(
        DatasetBatch rows,
        IReadOnlyList<DatasetColumn> schema,
        SplitPolicy policy
    )
    {
        if (policy.Time is null || !SplitColumns.DecideSplits(policy))
            return (policy, rows);

        var keys = new SplitKeys(policy);
        var columns = Select(rows, schema, keys.Columns);
        if (keys.NeedsGroups)
            keys.AddGroups(columns);

        var all = Enumerable
            .Range(0, rows.Rows)
            .Select(row => keys.Of(columns.Columns, row))
            .ToList();
        var boundaries = new SplitBoundaries(
            policy with
            {
                TrainUntil = null,
                ValidationUntil = null,
            }
        );
        all.ForEach(key => boundaries.Add(key, isAdded: true));
        var chosen = boundaries.Choose([]);
        return (chosen, rows with { Splits = [.. all.Select(key => key.SplitIn(chosen))] });
    }
}
