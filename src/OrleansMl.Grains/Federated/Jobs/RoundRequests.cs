using OrleansMl.Services.Federated.Rounds;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>Builds the requests for a round's background work.</summary>
internal static class RoundRequests
{
    public static CombineRound Combine(FederatedJobState state) =>
        new()
        {
            Round = state.Round!,
            Spec = state.GetAccountedSpec(),
            Step = state.Succeeded + 1,
            Leaves = state.Leaves,
            ServerState = state.ServerState,
            Start = state.Start?.Start,
            Template = state.Start?.Template(),
            Statistics = state.Start?.Statistics,
            Register =
                RoundDecisions.MayRegister(state) || RoundDecisions.HasUnregisteredWeights(state),
            Evaluate =
                RoundDecisions.MustEvaluate(state) && !RoundDecisions.HasUnregisteredWeights(state),
            Comparison = state.Comparison,
            Population = state.Population,
            Privacy = state.Privacy,
        };
}
