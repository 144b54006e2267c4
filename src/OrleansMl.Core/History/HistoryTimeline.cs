using System.Globalization;
using OrleansMl.Contracts.History;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Core.History;

/// <summary>Derives the series of the range that ends at a time from stored rows.</summary>
public sealed class HistoryTimeline
{
    private static readonly Dictionary<HistoryField, (string Metric, HistoryUnit Unit)> Means =
        new()
        {
            [HistoryField.Drift] = (HistoryMetrics.Drift, HistoryUnit.Number),
            [HistoryField.OutputDrift] = (HistoryMetrics.OutputDrift, HistoryUnit.Number),
            [HistoryField.Missing] = (HistoryMetrics.Missing, HistoryUnit.Fraction),
            [HistoryField.Cpu] = (HistoryMetrics.Cpu, HistoryUnit.Fraction),
            [HistoryField.Memory] = (HistoryMetrics.Memory, HistoryUnit.Fraction),
            [HistoryField.MemoryBytes] = (HistoryMetrics.MemoryBytes, HistoryUnit.Bytes),
            [HistoryField.MemoryTotalBytes] = (HistoryMetrics.MemoryTotalBytes, HistoryUnit.Bytes),
            [HistoryField.Disk] = (HistoryMetrics.Disk, HistoryUnit.Fraction),
            [HistoryField.DiskFreeBytes] = (HistoryMetrics.DiskFreeBytes, HistoryUnit.Bytes),
            [HistoryField.Gpu] = (HistoryMetrics.Gpu, HistoryUnit.Fraction),
            [HistoryField.GpuMemory] = (HistoryMetrics.GpuMemory, HistoryUnit.Fraction),
            [HistoryField.QueuedTasks] = (HistoryMetrics.QueuedTasks, HistoryUnit.Number),
            [HistoryField.Slots] = (HistoryMetrics.Slots, HistoryUnit.Number),
            [HistoryField.StoredBytes] = (HistoryMetrics.StoredBytes, HistoryUnit.Bytes),
        };

    private static readonly Dictionary<HistoryField, (string Metric, HistoryUnit Unit)> Totals =
        new()
        {
            [HistoryField.Rows] = (HistoryMetrics.Rows, HistoryUnit.Count),
            [HistoryField.SlotHours] = (HistoryMetrics.SlotHours, HistoryUnit.Number),
        };

    private static readonly (string Metric, double Quantile)[] Percentiles =
    [
        (HistoryMetrics.LatencyP50, 0.5),
        (HistoryMetrics.LatencyP95, 0.95),
        (HistoryMetrics.LatencyP99, 0.99),
    ];

    private readonly HistoryResolution _resolution;
    private readonly long _first;

    // The seconds of each step that rates refer to; null while no silo was recording.
    private readonly double?[] _seconds;

    /// <summary>Creates a timeline.</summary>
    /// <param name="range">The range.</param>
    /// <param name="now">The range's end.</param>
    /// <param name="uptime">The rows of <see cref="HistorySubject.Uptime"/>.</param>
    public HistoryTimeline(HistoryRange range, DateTimeOffset now, IEnumerable<HistoryRow> uptime)
    {
        _resolution = HistoryResolution.Of(range);
        _first = _resolution.FirstStep(now);
        _seconds = new double?[_resolution.Steps];

        var rows = uptime.Where(IsInRange).ToList();
        foreach (var row in rows)
            _seconds[row.Step - _first] = _resolution.StepSeconds;

        // Dividing by the whole of the newest step would make every rate seem to fall.
        if (rows.MaxBy(row => row.Step) is { } newest)
            _seconds[newest.Step - _first] = Math.Clamp(
                (newest.Until - _resolution.StartOf(newest.Step)).TotalSeconds,
                1,
                _resolution.StepSeconds
            );
    }

    /// <summary>Returns the history of a subject, without marks.</summary>
    public MetricHistory Build(HistoryScope scope, string name, IEnumerable<HistoryRow> rows)
    {
        var steps = new HistoryValues?[_resolution.Steps];
        var overall = new HistoryValues();
        foreach (var row in rows.Where(IsInRange))
        {
            var values = row.ReadValues();
            steps[row.Step - _first] = values;
            overall.Add(values);
        }

        var series = Measurements(steps, overall);
        if (scope is HistoryScope.Model or HistoryScope.Project)
            series = Traffic(steps, overall).Concat(Latencies(steps, overall)).Concat(series);

        return new MetricHistory
        {
            Scope = scope,
            Name = name,
            Range = _resolution.Range,
            From = _resolution.StartOf(_first),
            StepSeconds = _resolution.StepSeconds,
            Steps = _resolution.Steps,
            Series = [.. series.Where(each => each.Latest is not null)],
            Note = overall.Mean(HistoryField.OmittedInputs) is { } omitted
                ? $"{omitted:N0} inputs and outputs are not recorded in this model's history. Raise {HistoryOptions.Section}:{nameof(HistoryOptions.MaxInputs)} to include them."
                : null,
        };
    }

    /// <summary>Adds up the series of projects, except for fractions, which cannot be added.</summary>
    public static IReadOnlyList<HistorySeries> Sum(IEnumerable<MetricHistory> projects) =>
        [
            .. projects
                .SelectMany(project => project.Series)
                .Where(series => series.Unit != HistoryUnit.Fraction)
                .GroupBy(series => (series.Metric, series.Label))
                .Select(same =>
                    same.Aggregate(
                        (sum, next) =>
                            sum with
                            {
                                Values = [.. sum.Values.Zip(next.Values, Plus)],
                                Overall = Plus(sum.Overall, next.Overall),
                            }
                    )
                ),
        ];

    private static double? Plus(double? a, double? b) => a + b ?? a ?? b;

    private bool IsInRange(HistoryRow row) =>
        row.Step >= _first && row.Step < _first + _resolution.Steps;

    private static IEnumerable<HistorySeries> Measurements(
        HistoryValues?[] steps,
        HistoryValues overall
    )
    {
        var keys = overall
            .Keys.OrderBy(key => key.Field)
            .ThenBy(key => key.Label, StringComparer.Ordinal);
        foreach (var (field, label) in keys)
        {
            if (Means.TryGetValue(field, out var mean))
                yield return Series(mean, label, values => values.Mean(field, label));
            if (Totals.TryGetValue(field, out var total))
                yield return Series(total, label, values => values.Total(field, label));
        }

        HistorySeries Series(
            (string Metric, HistoryUnit Unit) kind,
            string label,
            Func<HistoryValues, double?> read
        ) =>
            new()
            {
                Metric = kind.Metric,
                Label = label.Length == 0 ? null : label,
                Unit = kind.Unit,
                Values = [.. steps.Select(values => values is null ? null : read(values))],
                Overall = read(overall),
            };
    }

    private IEnumerable<HistorySeries> Traffic(HistoryValues?[] steps, HistoryValues overall)
    {
        var requests = Counts(HistoryMetrics.Requests, HistoryField.Requests);
        var errors = Counts(HistoryMetrics.Errors, HistoryField.Errors);
        return
        [
            requests,
            errors,
            Counts(HistoryMetrics.Rejections, HistoryField.Rejections),
            Rate(HistoryMetrics.RequestRate, requests),
            Rate(HistoryMetrics.ErrorRate, errors),
            new HistorySeries
            {
                Metric = HistoryMetrics.ErrorFraction,
                Unit = HistoryUnit.Fraction,
                Values = [.. errors.Values.Zip(requests.Values, Ratio)],
                Overall = Ratio(errors.Overall, requests.Overall),
            },
        ];

        // A step in which the cluster recorded no requests had none.
        HistorySeries Counts(string metric, HistoryField field) =>
            new()
            {
                Metric = metric,
                Unit = HistoryUnit.Count,
                Values =
                [
                    .. steps.Zip(_seconds, (values, seconds) =>
                        values?.Total(field) ?? 0 * seconds
                    ),
                ],
                Overall = overall.Total(field) ?? 0,
            };
    }

    private HistorySeries Rate(string metric, HistorySeries counts) =>
        new()
        {
            Metric = metric,
            Unit = HistoryUnit.PerSecond,
            Values = [.. counts.Values.Zip(_seconds, Ratio)],
            Overall = Ratio(counts.Overall, _seconds.Sum()),
        };

    private static double? Ratio(double? part, double? whole) => whole > 0 ? part / whole : null;

    private static IEnumerable<HistorySeries> Latencies(
        HistoryValues?[] steps,
        HistoryValues overall
    )
    {
        var histograms = steps.Select(Histogram).ToList();
        return Percentiles.Select(percentile => new HistorySeries
        {
            Metric = percentile.Metric,
            Unit = HistoryUnit.Seconds,
            Values =
            [
                .. histograms.Select(counts =>
                    LatencyHistogram.Percentile(counts, percentile.Quantile)
                ),
            ],
            Overall = LatencyHistogram.Percentile(Histogram(overall), percentile.Quantile),
        });
    }

    private static long[] Histogram(HistoryValues? values)
    {
        if (values is null)
            return [];

        var counts = new long[LatencyHistogram.Buckets];
        foreach (var (field, label) in values.Keys.Where(key => key.Field == HistoryField.Latency))
            counts[int.Parse(label, CultureInfo.InvariantCulture)] = (long)(
                values.Total(field, label) ?? 0
            );
        return counts;
    }
}
