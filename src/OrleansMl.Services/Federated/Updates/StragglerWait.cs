using OrleansMl.Core.Federated;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Services.Federated.Updates;

/// <summary>
/// Ends a step of secure aggregation before its timeout. A phone's background task lasts about 30 seconds, so a long wait for the last
/// device loses the others.
/// </summary>
/// <param name="enough">The number of devices with which the round can succeed.</param>
/// <param name="wanted">The number of updates that the round aims for.</param>
internal sealed class StragglerWait(int enough, int wanted, TimeSpan timeout)
{
    private const double TimeoutFraction = 0.25;
    private static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(5);

    private int _devices;
    private TimeSpan _lastArrival;
    private TimeSpan? _fullSince;

    /// <summary>Starts the wait of a step that has just opened.</summary>
    /// <param name="members">The number of devices that sent keys.</param>
    public static StragglerWait For(SecureStep step, SecureGroup group, RoundPlan plan, int members)
    {
        // Devices that have sent no keys yet may still be training.
        if (step is SecureStep.Keys)
            return new(plan.Size, plan.Size, group.StepTime);

        // Each secret needs a threshold of neighbors. A sparse graph has them only within the dropouts that it was built for.
        var limits = group.Limits(members);
        var holders =
            limits.Degree == members - 1
                ? limits.Threshold + 1
                : members - (int)(group.Dropouts * members);
        var updates = Math.Max(plan.Quorum, group.Survivors(members));
        return new(Math.Max(holders, updates), plan.Size, group.StepTime);
    }

    /// <summary>Records how many devices have responded, and returns whether to continue without the others.</summary>
    /// <param name="open">The time since the step opened.</param>
    public bool IsOver(int devices, TimeSpan open)
    {
        if (devices > _devices)
            _lastArrival = open;
        _devices = devices;

        if (devices < enough)
            return false;

        var longWait = timeout * TimeoutFraction;
        if (devices < wanted)
            return open - _lastArrival >= longWait;

        _fullSince ??= open;
        return open - _lastArrival >= ShortWait || open - _fullSince >= longWait;
    }
}
