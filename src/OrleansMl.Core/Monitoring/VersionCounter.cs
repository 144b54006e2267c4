using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.Descriptors;
using OrleansMl.Core.Monitoring.Distance;

namespace OrleansMl.Core.Monitoring;

/// <summary>One silo's monitoring counters for a version: one per window, each kept until it is persisted elsewhere. Thread-safe.</summary>
/// <param name="limit">The maximum number of windows held. If reporting fails for longer, the oldest is dropped.</param>
/// <param name="detector">The detector fitted for the profile; null if it has none.</param>
public sealed class VersionCounter(
    VersionProfile profile,
    int limit,
    DistanceDetector? detector = null
)
{
    private readonly Lock _gate = new();
    private readonly Lock _describing = new();
    private readonly SortedDictionary<long, WindowCounter> _windows = [];
    private readonly Queue<OutlierExample> _outliers = new();
    private readonly Queue<OutlierExample> _distant = new();
    private readonly RowScores _scores = new();
    private long _durable = long.MinValue;

    public VersionProfile Profile => profile;

    /// <summary>The references that were fitted for the profile's descriptors.</summary>
    public IReadOnlyList<DescriptorReference> Descriptors { get; init; } = [];

    /// <summary>Whether all counts have been persisted elsewhere.</summary>
    public bool IsEmpty
    {
        get
        {
            lock (_gate)
                return _windows.Count == 0;
        }
    }

    /// <summary>Counts a call.</summary>
    /// <param name="outliers">The outlier policy, or null to skip detection.</param>
    /// <param name="distantExamples">How many rows far from the reference to keep as examples.</param>
    /// <returns>The number of outlier rows in the call.</returns>
    public int Add(WatchedCall call, OutlierPolicy? outliers, int distantExamples = 0)
    {
        ArgumentNullException.ThrowIfNull(call);
        var distant = detector?.Find(call.Inputs);
        if (profile.Described.Count > 0)
            call = Describe(call);
        lock (_gate)
        {
            var window = WindowAt(call.At);
            var rows = window.Add(call, outliers, _scores);
            if (distant is not null)
            {
                window.AddDistances(rows, distant.Count);
                KeepExamples(call, distant, distantExamples);
            }
            return outliers is null ? 0 : AddOutliers(call, outliers, rows, window);
        }
    }

    public void Add(RejectionCount rejection, DateTimeOffset at)
    {
        lock (_gate)
            WindowAt(at).Add(rejection);
    }

    /// <summary>Returns the current counts of all unpersisted windows, or null if there are none.</summary>
    public WatchReport? Report(string reporter)
    {
        lock (_gate)
        {
            return _windows.Count == 0
                ? null
                : new WatchReport
                {
                    Reporter = reporter,
                    Version = profile.Version.Version,
                    Profile = profile.Key,
                    Windows = [.. _windows.Values.Select(w => w.ToCounts())],
                    Outliers = [.. _outliers],
                    OutOfDistribution = detector is null ? null : [.. _distant],
                    Problems =
                        Descriptors.Count == 0
                            ? detector?.Problems
                            :
                            [
                                .. detector?.Problems ?? [],
                                .. Descriptors.Select(each => each.Problem).OfType<string>(),
                            ],
                };
        }
    }

    /// <summary>Drops windows that have been persisted.</summary>
    public void DropThrough(long window)
    {
        lock (_gate)
        {
            _durable = Math.Max(_durable, window);
            while (_windows.Count > 0 && _windows.First().Key <= window)
                _windows.Remove(_windows.First().Key);
        }
    }

    private WindowCounter WindowAt(DateTimeOffset at)
    {
        // A window closed elsewhere is final, so a late call counts in the next one.
        var number = Math.Max(profile.WindowOf(at), _durable + 1);
        if (_windows.TryGetValue(number, out var window))
            return window;

        window = new WindowCounter(profile, number);
        _windows[number] = window;
        while (_windows.Count > limit)
            _windows.Remove(_windows.First().Key);
        return window;
    }

    private WatchedCall Describe(WatchedCall call)
    {
        var inputs = call.Inputs.Select(input =>
            profile.Described.Any(each => each.Name == input.Name) ? ByteInputs.Sizes(input) : input
        );
        lock (_describing)
            return call with
            {
                Inputs = [.. inputs, .. Descriptors.SelectMany(each => each.Measure(call.Inputs))],
            };
    }

    private int AddOutliers(WatchedCall call, OutlierPolicy policy, int rows, WindowCounter window)
    {
        var found = 0;
        for (var row = 0; row < rows; row++)
        {
            var (score, feature, value) = _scores[row];
            if (!(score > policy.Threshold))
                continue;
            found++;
            window.AddOutlier();
            if (policy.Examples == 0)
                continue;
            _outliers.Enqueue(
                new OutlierExample
                {
                    At = call.At,
                    CallId = call.CallId,
                    Row = row,
                    Feature = profile.Features[feature].Name,
                    Value = Shorten(value),
                    Score = double.IsFinite(score) ? score : null,
                }
            );
            while (_outliers.Count > policy.Examples)
                _outliers.Dequeue();
        }
        return found;
    }

    private void KeepExamples(WatchedCall call, IReadOnlyList<DistantRow> rows, int examples)
    {
        foreach (var (row, ratio, input) in rows.TakeLast(examples))
        {
            var tensor = call.Inputs.First(tensor => tensor.Name == input);
            _distant.Enqueue(
                new OutlierExample
                {
                    At = call.At,
                    CallId = call.CallId,
                    Row = row,
                    Feature = input,
                    Value = Shorten(InputCoordinates.Show(tensor, row)),
                    Score = ratio,
                }
            );
        }
        while (_distant.Count > examples)
            _distant.Dequeue();
    }

    private static string? Shorten(string? value) =>
        value is { Length: > MaxValueLength } ? value[..MaxValueLength] : value;

    // Bounded because examples are sent in messages.
    private const int MaxValueLength = 200;
}
