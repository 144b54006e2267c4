using OrleansMl.Federated.Core;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Updates;

/// <summary>
/// Decides when a step of secure aggregation continues without its missing devices. A phone's background task lasts about 30 seconds, so a
/// long wait for the last device loses the others. A wait costs nothing, however, while the round could not succeed without them.
/// </summary>
/// <param name="enough">The number of devices with which the step may end early.</param>
internal sealed class StragglerWait(SecureStep step, SecureGroup group, RoundPlan plan, int enough)
{
    private const double TimeoutFraction = 0.25;
    private static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(5);

    private int _devices;
    private TimeSpan _lastArrival;
    private TimeSpan? _quorumSince;
    private TimeSpan? _fullSince;

    private TimeSpan LongWait => group.StepTime * TimeoutFraction;

    /// <summary>Starts the wait of a step that has just opened.</summary>
    /// <param name="members">The number of devices that sent keys.</param>
    public static StragglerWait For(SecureStep step, SecureGroup group, RoundPlan plan, int members)
    {
        // Devices that have sent no keys yet may still be training.
        if (step is SecureStep.Keys)
            return new(step, group, plan, plan.Size);

        // Unmasking ends with the last share that it needs.
        if (step is SecureStep.Unmask)
            return new(step, group, plan, int.MaxValue);

        // Each secret needs a threshold of neighbors. A sparse graph has them only within the dropouts that it was built for.
        var limits = group.Limits(members);
        var holders =
            limits.Degree == members - 1
                ? limits.Threshold + 1
                : members - (int)(group.Dropouts * members);
        var updates = Math.Max(plan.Quorum, group.Survivors(members));
        return new(step, group, plan, Math.Max(holders, updates));
    }

    /// <summary>Records how many devices have responded, and returns whether to continue without the others.</summary>
    /// <param name="open">The time since the step opened.</param>
    /// <param name="left">The time until the round's planned deadline; negative if the round was extended.</param>
    public bool IsOver(int devices, TimeSpan open, TimeSpan left)
    {
        if (devices > _devices)
            _lastArrival = open;
        _devices = devices;
        if (devices >= plan.Quorum)
            _quorumSince ??= open;

        if (IsTimedOut(open, left))
            return true;
        if (devices < enough)
            return false;
        if (devices < plan.Size)
            return open - _lastArrival >= LongWait;

        _fullSince ??= open;
        return open - _lastArrival >= ShortWait || open - _fullSince >= LongWait;
    }

    private bool IsTimedOut(TimeSpan open, TimeSpan left) =>
        step switch
        {
            // Leave time for the other steps and a silo failover, unless the quorum is still training.
            SecureStep.Keys => left <= group.StepTime * group.Steps.Count
                && open - _quorumSince >= LongWait,
            // A large upload can take longer than a step, so this timeout counts from the latest one.
            SecureStep.Update when left > group.StepTime * 2 => _devices > 0
                && open - _lastArrival >= group.StepTime,
            _ => open >= group.StepTime,
        };
}
