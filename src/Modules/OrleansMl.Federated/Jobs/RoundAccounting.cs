using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core.Configuration;

namespace OrleansMl.Federated.Jobs;

/// <summary>Charges rounds to the job's privacy budget. The accountant is CPU-bound, so it runs on a dedicated thread.</summary>
internal static class RoundAccounting
{
    /// <summary>Counts the total number of successful rounds that the privacy budget allows.</summary>
    public static async Task<int> CountAffordableAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    ) =>
        state.Succeeded
        + await DedicatedThread.RunAsync(
            () =>
                FederatedPlanner.CountAffordable(
                    state.Spec!,
                    RoundPlans.FindMeasurement(state) is null
                        ? state.Privacy
                        : SpendOnMeasurement(state),
                    state.Spec!.Stop.Rounds - state.Succeeded,
                    state.Succeeded
                ),
            cancellationToken
        );

    /// <summary>Checks whether the budget allows the next round. For a training round, the state's count of affordable rounds must be current.</summary>
    public static async Task<bool> CanAffordNextAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        if (state.Spec!.Privacy is not { } privacy)
            return true;
        if (RoundPlans.FindMeasurement(state) is null)
            return state.Succeeded < state.BudgetRounds;

        var spent = await DedicatedThread.RunAsync(
            () => SpendOnMeasurement(state),
            cancellationToken
        );
        return spent.Epsilon <= privacy.Epsilon;
    }

    /// <summary>Rejects a shorter pause under DP-FTRL if it would end the job at once.</summary>
    public static async Task CheckShorterPauseAsync(
        FederatedJobState state,
        FederatedSpec next,
        CancellationToken cancellationToken
    )
    {
        if (
            next.Privacy is not { Correlation: not null } privacy
            || next.Cohort.SitOutRounds >= state.Spec!.Cohort.SitOutRounds
        )
            return;

        var affordable = await CountAffordableAsync(state with { Spec = next }, cancellationToken);
        if (affordable <= state.Succeeded)
            throw new InvalidInputException(
                $"federated job '{next.Name}', cohort.sit_out_rounds: with {next.Cohort.SitOutRounds}, the next round would exceed the budget of epsilon {privacy.Epsilon}. Enrol more devices, or cancel the job, which registers its latest weights."
            );
    }

    /// <summary>Returns the privacy spent once the current round is included.</summary>
    public static Task<PrivacySpent> SpendAsync(
        FederatedJobState state,
        CancellationToken cancellationToken,
        bool hasFailed = false
    ) =>
        DedicatedThread.RunAsync(
            () =>
                state.IsMeasuring() ? SpendOnMeasurement(state)
                : hasFailed ? FederatedPlanner.ComputeDiscarded(state.Spec!, state.Privacy)
                : FederatedPlanner.ComputePrivacySpent(state.Spec!, state.Privacy, 1),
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
        if (!RoundDecisions.MayHaveRevealedUpdates(state))
            return next with { UnchargedRounds = state.UnchargedRounds + 1 };

        var spent = await SpendAsync(state, CancellationToken.None, hasFailed: true);
        return next with { Privacy = spent, BudgetRounds = null };
    }

    private static PrivacySpent SpendOnMeasurement(FederatedJobState state) =>
        FederatedPlanner.ComputePrivacySpent(
            state.GetAccountedSpec(),
            state.Privacy,
            0,
            measurements: 1
        );
}
