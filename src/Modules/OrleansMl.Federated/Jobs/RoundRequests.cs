using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Submission;

namespace OrleansMl.Federated.Jobs;

/// <summary>Builds the requests for a job's background work.</summary>
internal static class RoundRequests
{
    public static PreparationSpec Prepare(string job, FederatedJobState state) =>
        new()
        {
            Job = job,
            Spec = state.Spec!,
            Previous = state.Start,
            Statistics = state.Counted?.Statistics,
        };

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
            Evaluated = state.GetEvaluatedDevices(),
            WithoutNew = state.WithoutNew,
            Trained = state.Trained,
            Prior = state.Start?.Prior,
            Added = state.Start?.Added,
            Population = state.Population,
            Privacy = state.Privacy,
        };
}
