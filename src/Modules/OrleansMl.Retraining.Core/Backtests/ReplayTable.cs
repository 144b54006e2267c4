using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Jobs;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>The rows of a backtest in the order of their predictions, with the time at which each label became known.</summary>
public sealed class ReplayTable
{
    // A row is also held as a stored prediction, as an outcome and as its scores, and the trainings need the rest of the memory.
    private const int BytesPerCell = 96;
    private const int BytesPerRow = 512;

    private readonly int _label;
    private readonly bool _isClassifier;

    private ReplayTable(
        BacktestSettings settings,
        TrainingConfig config,
        DatasetManifest dataset,
        List<DatasetColumn> schema,
        DatasetBatch rows
    )
    {
        Dataset = dataset;
        Schema = schema;
        HasRule = settings.Rule is not null;
        _label = OutcomeColumns.IndexOf(schema, config.Outputs[0].Column);
        _isClassifier = config.Outputs[0].Type is not FeatureType.Number;

        var times = Array.ConvertAll(ReadDates(rows, settings.Time), time =>
            time ?? DateTimeOffset.MaxValue
        );
        if (Array.IndexOf(times, DateTimeOffset.MaxValue) is >= 0 and var missing)
            throw new InvalidInputException(
                Invariant(
                    $"time: expected a time in '{settings.Time}' for every row, but row {missing + 1:N0} of {dataset.Id} has none. Remove such rows."
                )
            );

        Positions = [.. Enumerable.Range(0, rows.Rows).OrderBy(row => times[row])];
        Rows = BatchRows.Take(rows, schema, Positions);
        Times = Array.ConvertAll(Positions, row => times[row]);
        var known = settings.KnownAt is { } name
            ? ReadDates(Rows, name)
            : Array.ConvertAll(Times, DateTimeOffset? (time) =>
                ReplayClock.Add(time, settings.Delay ?? TimeSpan.Zero)
            );
        KnownAt =
        [
            .. known.Select(
                (time, row) => LabelOf(Rows, row) is null ? null : Check(time, row, settings)
            ),
        ];
    }

    internal DatasetManifest Dataset { get; }

    internal IReadOnlyList<DatasetColumn> Schema { get; }

    internal DatasetBatch Rows { get; }

    /// <summary>Each row's position in the dataset.</summary>
    internal int[] Positions { get; }

    /// <summary>The time of each row's prediction, ascending.</summary>
    internal DateTimeOffset[] Times { get; }

    /// <summary>Null for a label that is missing, or that never became known.</summary>
    internal DateTimeOffset?[] KnownAt { get; }

    internal bool HasRule { get; }

    internal string Label => Schema[_label].Name;

    /// <summary>Reads a job's table into memory.</summary>
    /// <param name="memory">The bytes that the worker has for rows.</param>
    /// <exception cref="InvalidInputException">The table cannot be replayed.</exception>
    public static ReplayTable Read(
        BacktestJob job,
        IDatasetReader reader,
        long memory,
        ITrainingObserver observer
    )
    {
        var settings = job.Settings;
        var dataset = job.Training.Dataset;
        var config = job.Training.GetConfig();
        if (
            config
            is not {
                Outputs: [
                    { Type: FeatureType.Binary or FeatureType.Category or FeatureType.Number },
                ],
                Online: null,
                Privacy: null,
                StartFrom: null
            }
        )
            throw new InvalidInputException(
                "A backtest needs a classifier or a regression of one column of a table, without 'start_from', 'online' and 'privacy'."
            );

        // Continuous training stores no images or tensors.
        List<DatasetColumn> schema =
        [
            .. dataset.Schema.Where(column =>
                column.Kind is not (ColumnKind.Image or ColumnKind.ImageFile or ColumnKind.Tensor)
            ),
        ];
        Find(dataset.Id, schema, "output_features", config.Outputs[0].Column);
        RequireDates(dataset.Id, schema, "time", settings.Time);
        RequireDates(dataset.Id, schema, "known_at", settings.KnownAt);
        if (settings.KnownAt == settings.Time)
            throw new InvalidInputException(
                $"known_at: expected another column than the time '{settings.Time}'. Omit it for labels that are known at once."
            );
        if (settings.Delay < TimeSpan.Zero)
            throw new InvalidInputException("delay: expected a duration of at least 0.");

        var maxRows = Math.Min(
            int.MaxValue,
            memory
                / (
                    BytesPerRow
                    + (BytesPerCell * schema.Sum(column => column.Shape.FirstOrDefault(1)))
                )
        );
        if (dataset.Rows == 0 || dataset.Rows > maxRows)
            throw new InvalidInputException(
                Invariant(
                    $"dataset: expected 1 to {maxRows:N0} rows, which a backtest can hold in memory, but {dataset.Id} has {dataset.Rows:N0}. Use a sample or fewer columns, or raise Workers:MemoryLimitBytes."
                )
            );

        List<DatasetBatch> batches = [];
        foreach (
            var batch in job.Training.ReadRowsSince(
                reader,
                schema.ConvertAll(column => column.Name),
                version: null
            )
        )
        {
            observer.Stop.ThrowIfCancellationRequested();
            observer.OnActivity();
            batches.Add(batch);
        }

        var columns = schema.Select(
            (_, place) => ColumnBatch.Join(batches.ConvertAll(batch => batch.Columns[place]))
        );
        byte[] splits = [.. batches.SelectMany(batch => batch.Splits)];
        var rows = new DatasetBatch(splits.Length, splits, [.. columns]);
        if (settings.Rule is { } rule)
            (schema, rows) = AddRule(schema, rows, Find(dataset.Id, schema, "rule", rule));
        return new(settings, config, dataset, schema, rows);
    }

    /// <summary>Counts the rows that were predicted before a time.</summary>
    internal int CountBefore(DateTimeOffset time)
    {
        var low = 0;
        var high = Times.Length;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (Times[middle] < time)
                low = middle + 1;
            else
                high = middle;
        }
        return low;
    }

    /// <summary>Returns a label of rows with this table's columns; null if it is missing.</summary>
    internal GroundTruth? LabelOf(DatasetBatch rows, int row)
    {
        var labels = rows.Columns[_label];
        if (_isClassifier)
            return RowId.TextOf(Schema[_label], labels, row) is { } text ? new(text, null) : null;
        return labels.NumberAt(row) is var number && double.IsFinite(number)
            ? new(null, number)
            : null;
    }

    /// <summary>Copies the rule's predictions into the column in which requests send them.</summary>
    private static (List<DatasetColumn> Schema, DatasetBatch Rows) AddRule(
        List<DatasetColumn> schema,
        DatasetBatch rows,
        DatasetColumn source
    )
    {
        if (source.Shape.Count > 0)
            throw new InvalidInputException(
                $"rule: expected one class or number per row, but '{source.Name}' holds vectors."
            );

        var values = rows.Columns[OutcomeColumns.IndexOf(schema, source.Name)];
        List<DatasetColumn> extended =
        [
            .. schema.Where(column => column.Name != RetrainingPolicy.RuleColumn),
            new() { Name = RetrainingPolicy.RuleColumn, Kind = ColumnKind.Text },
        ];
        return (
            extended,
            OutcomeBatches.Replace(
                OutcomeBatches.Project(rows, schema, extended),
                extended,
                RetrainingPolicy.RuleColumn,
                (row, _) => RowId.TextOf(source, values, row)
            )
        );
    }

    private static DatasetColumn Find(
        DatasetVersionId dataset,
        List<DatasetColumn> schema,
        string key,
        string name
    ) =>
        schema.Find(column => column.Name == name)
        ?? throw new InvalidInputException(
            $"{key}: {dataset} has no column '{name}'{NearestName.Hint(name, schema.ConvertAll(column => column.Name))}"
        );

    private static void RequireDates(
        DatasetVersionId dataset,
        List<DatasetColumn> schema,
        string key,
        string? name
    )
    {
        if (
            name is not null
            && Find(dataset, schema, key, name) is { Kind: not ColumnKind.Date } column
        )
            throw new InvalidInputException(
                $"{key}: expected dates such as 2027-01-15 09:30, but '{name}' of {dataset} has the type {$"{column.Kind}".ToLowerInvariant()}."
            );
    }

    private DateTimeOffset?[] ReadDates(DatasetBatch rows, string name)
    {
        var dates = rows.Columns[OutcomeColumns.IndexOf(Schema, name)];
        return
        [
            .. Enumerable
                .Range(0, rows.Rows)
                .Select(
                    DateTimeOffset? (row) =>
                        dates.Missing?[row] == true
                            ? null
                            : new(DatasetDates.ToDate(dates.Integers![row]))
                ),
        ];
    }

    private DateTimeOffset? Check(DateTimeOffset? known, int row, BacktestSettings settings)
    {
        var time = Times[row];
        if (!(known < time))
            return known;

        // A date without a time of day can precede the row's own time.
        return known.Value.UtcDateTime == time.UtcDateTime.Date
            ? time
            : throw new InvalidInputException(
                Invariant(
                    $"known_at: expected no label to be known before its prediction, but row {Positions[row] + 1:N0} of {Dataset.Id} has {ReplayClock.Format(known.Value)} in '{settings.KnownAt}' and {ReplayClock.Format(time)} in '{settings.Time}'."
                )
            );
    }
}
