using System.Collections.ObjectModel;
using System.Globalization;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated;

namespace OrleansMl.Services.Federated.Devices;

/// <summary>What a job was told of the devices of its newest round, in any order and any number of times.</summary>
internal sealed class RoundDeviceReports
{
    private readonly Dictionary<string, DeviceCounts> _from = [];

    /// <summary>Refused updates by reason.</summary>
    public IReadOnlyDictionary<string, int> Refused => Sum(static counts => counts.Refused);

    /// <summary>Declined check-ins by the unmet requirement, or null if there were none.</summary>
    public IReadOnlyDictionary<string, int>? Declined =>
        Sum(DeclinedOf) is { Count: > 0 } declined ? declined : null;

    /// <summary>Bytes that devices got.</summary>
    public long BytesDown => _from.Values.Sum(static counts => counts.BytesDown);

    /// <summary>Bytes that devices sent.</summary>
    public long BytesUp => _from.Values.Sum(static counts => counts.BytesUp);

    /// <summary>The name under which a leaf counts.</summary>
    public static string Leaf(int leaf) =>
        string.Create(CultureInfo.InvariantCulture, $"leaf {leaf}");

    /// <summary>Takes the counts of a gateway or a leaf; they only grow.</summary>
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

    /// <summary>Devices at each step, in the steps' order. Who came to a later step was at those before it, whatever was told of them.</summary>
    /// <param name="selected">Devices that got the task, as far as the directory knows.</param>
    /// <param name="accepted">Updates that count.</param>
    /// <param name="leaves">Those that are sealed.</param>
    public IReadOnlyDictionary<string, int> Steps(
        int selected,
        int accepted,
        IReadOnlyList<LeafResult> leaves
    )
    {
        foreach (var leaf in leaves)
            Take(Leaf(leaf.Leaf), new DeviceCounts { Steps = leaf.Steps });
        var told = Sum(static counts => counts.Steps);
        var steps = new Dictionary<string, int>(told)
        {
            [RoundSteps.Task] = Math.Max(selected, told.GetValueOrDefault(RoundSteps.Task)),
            [RoundSteps.Weights] = told.GetValueOrDefault(RoundSteps.Weights),
            [RoundSteps.Sent] = told.GetValueOrDefault(RoundSteps.Sent),
            [RoundSteps.Update] = Math.Max(accepted, told.GetValueOrDefault(RoundSteps.Update)),
        };
        var reached = 0;
        return RoundSteps
            .InOrder.Where(steps.ContainsKey)
            .Reverse()
            .Select(step => (Step: step, Devices: reached = Math.Max(reached, steps[step])))
            .Reverse()
            .ToDictionary(static step => step.Step, static step => step.Devices);
    }

    /// <summary>Begins anew for the next round.</summary>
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
