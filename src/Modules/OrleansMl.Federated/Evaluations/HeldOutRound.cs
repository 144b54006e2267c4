using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Jobs;
using OrleansMl.Federated.Selection;

namespace OrleansMl.Federated.Evaluations;

/// <summary>The devices of a round in a job that holds some out.</summary>
/// <param name="Group">Those that may take part.</param>
/// <param name="Devices">Their number.</param>
/// <param name="Cohort">The round's size and quorum.</param>
internal sealed record HeldOutRound(DeviceGroup Group, long Devices, CohortSpec Cohort)
{
    /// <summary>Returns null if all devices may take part in the job's next round, or in its open one if that opened now.</summary>
    /// <param name="declined">The check-ins that the latest round declined, if it has missed its quorum.</param>
    /// <param name="hasFailed">Whether the latest round has failed.</param>
    public static async Task<HeldOutRound?> FindAsync(
        CohortDraws draws,
        FederatedJobState state,
        IReadOnlyDictionary<string, int>? declined,
        bool hasFailed,
        CancellationToken cancellationToken
    )
    {
        var spec = state.Spec!;
        if (
            state.IsHoldOutLifted
            || state.NeedsStatistics()
            || HoldOut.GroupOf(spec) is not { } group
        )
            return null;

        // In some fleets, only a few chosen devices can evaluate.
        var wasHeldOut = state.Round?.Group is { IsHeldOut: true };
        if (wasHeldOut && declined?.ContainsKey(UnmetRequirement.HeldOutExamples) is true)
            return null;

        var holdOut = await draws.CountHeldOutAsync(spec, group, cancellationToken);
        if (!holdOut.Fits(spec) || (wasHeldOut && hasFailed && holdOut.IsScarce(spec)))
            return null;

        return state.IsEvaluationDue
            ? new(group, holdOut.HeldOut, holdOut.Shrink(spec))
            : new(group with { IsHeldOut = false }, holdOut.Others, spec.Cohort);
    }
}
