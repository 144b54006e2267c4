using System.Collections.ObjectModel;
using System.Globalization;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;

namespace OrleansMl.Federated.Devices;

/// <summary>Merges the device reports of a job's latest round. Tolerates reordering and duplicates.</summary>
internal sealed class RoundDeviceReports
{
    private readonly Dictionary<string, DeviceCounts> _from = [];

    /// <summary>Rejected updates by reason.</summary>
    public IReadOnlyDictionary<string, int> Refused => Sum(static counts => counts.Refused);

    /// <summary>Declined check-ins by the unmet requirement, or null if there were none.</summary>
    public IReadOnlyDictionary<string, int>? Declined =>
        Sum(DeclinedOf) is { Count: > 0 } declined ? declined : null;

    /// <summary>Bytes downloaded by devices.</summary>
    public long BytesDown => _from.Values.Sum(static counts => counts.BytesDown);

    /// <summary>Bytes uploaded by devices.</summary>
    public long BytesUp => _from.Values.Sum(static counts => counts.BytesUp);

    /// <summary>Returns a leaf's reporter name.</summary>
    public static string Leaf(int leaf) =>
        string.Create(CultureInfo.InvariantCulture, $"leaf {leaf}");

    /// <summary>Merges a gateway's or leaf's counts, which are monotonic.</summary>
    public void Take(string from, DeviceCounts counts)
    {
        var before = _from.GetValueOrDefault(from) ?? new DeviceCounts();
        _from[from] = new DeviceCounts
        {
            Steps = Most(before.Steps, counts.Steps),
            Refused = Most(before.Refused, counts.Refused),
            Declined = Most(DeclinedOf(before), DeclinedOf(counts)),
            BytesDown = Math.Max(before.BytesDown, counts.BytesDown),
            BytesUp = Math.Max(before.BytesUp, counts.BytesUp),
        };
    }

    /// <summary>Returns the device count at each step, in order. A device that reached a step also counts for all earlier steps, regardless of reports.</summary>
    /// <param name="selected">Devices that got the task, as far as the directory knows.</param>
    /// <param name="accepted">The number of accepted updates.</param>
    /// <param name="leaves">The sealed leaves.</param>
    public IReadOnlyDictionary<string, int> Steps(
        int selected,
        int accepted,
        IReadOnlyList<LeafResult> leaves
    )
    {
        foreach (var leaf in leaves)
            Take(Leaf(leaf.Leaf), new DeviceCounts { Steps = leaf.Steps });
        var reported = Sum(static counts => counts.Steps);
        var steps = new Dictionary<string, int>(reported)
        {
            [RoundSteps.Task] = Math.Max(selected, reported.GetValueOrDefault(RoundSteps.Task)),
            [RoundSteps.Weights] = reported.GetValueOrDefault(RoundSteps.Weights),
            [RoundSteps.Sent] = reported.GetValueOrDefault(RoundSteps.Sent),
            [RoundSteps.Update] = Math.Max(accepted, reported.GetValueOrDefault(RoundSteps.Update)),
        };
        var reached = 0;
        var order = RoundSteps.InOrder.Where(steps.ContainsKey);
        foreach (var step in order.Reverse())
        {
            reached = Math.Max(reached, steps[step]);
            steps[step] = reached;
        }
        return order.ToDictionary(step => step, step => steps[step]);
    }

    /// <summary>Resets for the next round.</summary>
    public void Clear() => _from.Clear();

    private Dictionary<string, int> Sum(
        Func<DeviceCounts, IReadOnlyDictionary<string, int>> counts
    ) =>
        _from
            .Values.SelectMany(counts)
            .GroupBy(static count => count.Key)
            .ToDictionary(static same => same.Key, static same => same.Sum(count => count.Value));

    private static Dictionary<string, int> Most(
        IReadOnlyDictionary<string, int> one,
        IReadOnlyDictionary<string, int> other
    ) =>
        one.Concat(other)
            .GroupBy(static count => count.Key)
            .ToDictionary(static same => same.Key, static same => same.Max(count => count.Value));

    private static IReadOnlyDictionary<string, int> DeclinedOf(DeviceCounts counts) =>
        counts.Declined ?? ReadOnlyDictionary<string, int>.Empty;
}
