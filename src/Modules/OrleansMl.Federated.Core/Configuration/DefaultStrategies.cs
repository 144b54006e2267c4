using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Core.Rounds.Strategies;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Chooses the strategy of a job whose definition names none.</summary>
public static class DefaultStrategies
{
    /// <summary>Returns a new job with the strategy <c>newton</c>, or null if its definition rules that out. Its start version may still do so.</summary>
    public static FederatedSpec? ProposeNewton(FederatedDocument document, FederatedSpec spec) =>
        document is { NamesStrategy: false, NewtonProblems: [] }
        && spec is { Model.Start: not null, Stop.Rounds: > 0 }
        && !NewtonRules.FindConflicts(spec).Any()
            ? NewtonRules.Apply(spec)
            : null;

    /// <param name="known">The spec of the job being changed, which keeps its strategy; null for a new job.</param>
    /// <exception cref="Contracts.InvalidInputException">The change sets a key that the job's strategy sets itself.</exception>
    public static FederatedSpec Apply(
        FederatedDocument document,
        FederatedSpec spec,
        FederatedSpec? known
    )
    {
        if (document.NamesStrategy || spec.Strategy.Type == Newton.Type)
            return spec;

        if (known?.Strategy.Type == Newton.Type)
        {
            document.Reject(document.NewtonProblems);
            return NewtonRules.Apply(spec);
        }

        var isAdaptive = known is null
            ? !document.NamesLearningRate && HasPlainMean(spec)
            : known.Strategy.Type == AveragedAdaptive.Type;
        return isAdaptive ? spec with { Strategy = new() { Type = AveragedAdaptive.Type } } : spec;
    }

    /// <summary>Longer steps would amplify noise and the errors of a lossy encoding, and the other settings assume that a round takes the mean.</summary>
    private static bool HasPlainMean(FederatedSpec spec) =>
        spec
            is {
                Stop.Rounds: > 0,
                Privacy: null,
                Model.Clusters: 1,
                Aggregation.Rule: RobustRules.Mean,
                Screening.MinCosine: <= -1,
                Update.Encoding: UpdateEncoding.Float32 or UpdateEncoding.Int8
            };
}
