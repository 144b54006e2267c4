using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Outcomes.Tables;

/// <summary>The columns of a table from which the delays of one label are estimated.</summary>
internal sealed class LabelColumns
{
    /// <summary>A time that is a number, such as a week's number, has no unit. Any scale that keeps it among the dates will do.</summary>
    private const double NumericSpan = 1_000.0 * TimeSpan.MicrosecondsPerDay;

    private readonly DatasetManifest _table;
    private readonly double _origin;
    private readonly double _scale = 1;

    /// <exception cref="InvalidInputException">The keys of <c>outcomes</c> do not fit the table.</exception>
    public LabelColumns(
        TrainingConfig config,
        DatasetManifest table,
        DatasetColumn time,
        DatasetColumn label,
        FeatureType type
    )
    {
        _table = table;
        Time = time;
        Label = label;
        IsClassifier = type is not FeatureType.Number;
        KnownAt = config.Outcomes?.KnownAt is { } known ? FindKnownAt(known) : null;
        if (time.Kind is ColumnKind.Date)
            return;

        var statistics = StatisticsOf(time).ToList();
        _origin = statistics.Min(split => split.Minimum) ?? 0;
        var span = statistics.Max(split => split.Maximum) - _origin;
        _scale = span > 0 ? NumericSpan / span.Value : 1;
    }

    public DatasetColumn Time { get; }

    public DatasetColumn Label { get; }

    public DatasetColumn? KnownAt { get; }

    public bool IsClassifier { get; }

    public bool LacksLabels => StatisticsOf(Label).Any(split => split.Missing > 0);

    /// <summary>Returns a value of <see cref="Time"/> or <see cref="KnownAt"/>; null if it is missing.</summary>
    public DateTimeOffset? TimeAt(ColumnBatch times, int row) =>
        SplitKeys.TimeOf(times, row) is { } time
            ? new DateTimeOffset(DatasetDates.ToDate((long)((time - _origin) * _scale)))
            : null;

    /// <summary>Reads an evenly spread sample of the rows that have a time, the latest time of all rows and labels, and that of each import's rows.</summary>
    public (List<OutcomeCase> Cases, DateTimeOffset End, List<DateTimeOffset> ImportEnds) ReadCases(
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        List<OutcomeCase> cases = [];
        var end = DateTimeOffset.MinValue;
        var fraction = (double)OutcomeDelays.MaxCases / Math.Max(1, _table.Rows);
        var position = -1L;
        var runs = _table.Shards.Count == 0 ? null : new RunIndex(_table.Shards);
        Dictionary<int, DateTimeOffset> importEnds = [];
        string?[] names = [Time.Name, Label.Name, KnownAt?.Name];
        foreach (var batch in read([.. names.OfType<string>()]))
        {
            for (var row = 0; row < batch.Rows; row++)
            {
                position++;
                if (TimeAt(batch.Columns[0], row) is not { } time)
                    continue;

                var version = runs?.At(position).SinceVersion ?? 0;
                if (time >= importEnds.GetValueOrDefault(version))
                    importEnds[version] = time;

                var label = LabelAt(batch.Columns[1], row);
                var known = KnownAt is null || label is null ? null : TimeAt(batch.Columns[2], row);

                // A date without a time of day can precede the row's own time.
                if (known < time)
                    known = time;
                if ((known ?? time) > end)
                    end = known ?? time;
                if (SplitMix64.ToUnit(SplitMix64.Hash((ulong)position)) < fraction)
                    cases.Add(new(time, known, label, Served: null));
            }
        }
        return (cases, end, [.. importEnds.Values.Distinct().Order()]);
    }

    public GroundTruth? LabelAt(ColumnBatch labels, int row) =>
        Read(Label, labels, row, IsClassifier);

    public static GroundTruth? Read(
        DatasetColumn column,
        ColumnBatch labels,
        int row,
        bool isClassifier
    ) =>
        isClassifier
            ? RowId.TextOf(column, labels, row) is { } text
                ? new GroundTruth(text, null)
                : null
            : labels.NumberAt(row) is var number && double.IsFinite(number)
                ? new GroundTruth(null, number)
                : null;

    private IEnumerable<ColumnStatistics> StatisticsOf(DatasetColumn column) =>
        _table
            .Statistics.SelectMany(split => split.Columns)
            .Where(each => each.Column == column.Name);

    private DatasetColumn FindKnownAt(string name)
    {
        var column = _table.Schema.FirstOrDefault(each => each.Name == name)
            ?? throw new InvalidInputException(
                $"outcomes.known_at: {_table.Id} has no column '{name}'{NearestName.Hint(name, [.. _table.Schema.Select(each => each.Name)])}"
            );
        var isDate = Time.Kind is ColumnKind.Date;
        var fits = isDate
            ? column.Kind is ColumnKind.Date
            : column.Kind is ColumnKind.Integer or ColumnKind.Number;
        return fits
            ? column
            : throw new InvalidInputException(
                $"outcomes.known_at: expected {(isDate ? "dates" : "numbers")} as in the time column '{Time.Name}', but '{name}' has the type {$"{column.Kind}".ToLowerInvariant()}."
            );
    }
}
