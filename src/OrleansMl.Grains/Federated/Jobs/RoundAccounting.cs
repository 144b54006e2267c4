using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>Charges rounds to the job's privacy budget. The accountant is CPU-bound, so it runs on a dedicated thread.</summary>
internal static class RoundAccounting
{
    /// <summary>Counts the total number of successful rounds that the privacy budget allows.</summary>
    public static async Task<int> CountAffordableAsync(
        FederatedJobState state,
        long population,
        CancellationToken cancellationToken
    ) =>
        state.Succeeded
        + await DedicatedThread.RunAsync(
            () =>
                FederatedPlanner.CountAffordable(
                    state.Spec!,
                    state.Privacy,
                    state.Spec!.Stop.Rounds - state.Succeeded,
                    population
                ),
            cancellationToken
        );

    /// <summary>Returns the privacy spent once the current round is included.</summary>
    public static Task<PrivacySpent> SpendAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    ) =>
        DedicatedThread.RunAsync(
            () =>
                FederatedPlanner.ComputePrivacySpent(
                    state.Spec!,
                    state.Privacy,
                    1,
                    state.Population
                ),
            cancellationToken
        );

    /// <summary>Returns the state after a failed round, including what the round cost of the privacy budget.</summary>
    public static async Task<FederatedJobState> FailAsync(
        FederatedJobState state,
        RoundRecord record,
        bool counts = true
    )
    {
        var next = RoundDecisions.Fail(state, record, counts);
        // An amplified round is charged before its outcome is known: see QuorumSampling.
        if (
            !RoundDecisions.MayHaveRevealedUpdates(state)
            && !FederatedPlanner.IsAmplified(state.Spec!)
        )
            return next;

        var spent = await SpendAsync(state, CancellationToken.None);
        return next with { Privacy = spent, BudgetRounds = null };
    }
}
