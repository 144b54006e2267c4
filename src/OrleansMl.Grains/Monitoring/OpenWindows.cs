using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Inputs;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Serving;

namespace OrleansMl.Grains.Monitoring;

/// <summary>Holds each silo's latest counts for the open windows of one version.</summary>
internal sealed class OpenWindows(VersionProfile profile)
{
    private readonly SortedDictionary<long, Dictionary<string, WindowCounts>> _windows = [];
    private readonly Dictionary<string, IReadOnlyList<OutlierExample>> _outliers = [];
    private readonly Dictionary<string, IReadOnlyList<OutlierExample>> _distant = [];

    public VersionProfile Profile => profile;

    /// <summary>What the silos' detector of out-of-distribution rows cannot do; null before the first report.</summary>
    public IReadOnlyList<string>? Problems { get; private set; }

    /// <summary>The reference rows, once they have been read.</summary>
    public InputReference? Reference { get; set; }

    /// <summary>Why they can never be read; null if that is not known.</summary>
    public string? Unreadable { get; set; }

    public bool IsEmpty => _windows.Count == 0;

    /// <summary>Records a report's windows after the given window number, replacing that silo's earlier counts.</summary>
    public void Take(WatchReport report, long after)
    {
        foreach (var counts in report.Windows)
        {
            if (counts.Window <= after)
                continue;
            if (!_windows.TryGetValue(counts.Window, out var reporters))
            {
                reporters = [];
                _windows[counts.Window] = reporters;
            }
            reporters[report.Reporter] = counts;
        }
        _outliers[report.Reporter] = report.Outliers;
        _distant[report.Reporter] = report.OutOfDistribution ?? [];
        Problems = report.Problems;
    }

    /// <summary>Returns the windows up to the given number, summed over all silos, oldest first.</summary>
    public IReadOnlyList<WindowCounts> Through(long window) =>
        [
            .. _windows
                .Where(pair => pair.Key <= window)
                .Select(pair => WatchCounts.Sum(pair.Value.Values)! with { Sample = null }),
        ];

    /// <summary>Returns a sample of a window's rows from all silos; null if it has none.</summary>
    public InputSample? SampleOf(long window) =>
        profile.Sampling is { } plan
            ? InputSamples.Merge(plan, _windows[window].Values.Select(counts => counts.Sample))
            : null;

    /// <summary>Returns the counts as the silos reported them, without example rows.</summary>
    public IEnumerable<WatchReport> ToReports() =>
        _windows
            .Values.SelectMany(reporters => reporters)
            .GroupBy(each => each.Key, each => each.Value)
            .Select(own => new WatchReport
            {
                Reporter = own.Key,
                Version = profile.Version.Version,
                Profile = profile.Key,
                Windows = [.. own],
            });

    public void DropThrough(long window)
    {
        while (_windows.Count > 0 && _windows.First().Key <= window)
            _windows.Remove(_windows.First().Key);
    }

    public IReadOnlyList<OutlierExample> Outliers(int max) => Newest(_outliers, max);

    public IReadOnlyList<OutlierExample> OutOfDistribution(int max) => Newest(_distant, max);

    private static OutlierExample[] Newest(
        Dictionary<string, IReadOnlyList<OutlierExample>> examples,
        int max
    ) => [.. examples.Values.SelectMany(o => o).OrderByDescending(o => o.At).Take(max)];
}
