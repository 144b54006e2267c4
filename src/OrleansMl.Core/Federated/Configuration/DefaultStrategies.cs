using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Rounds.Robust;
using OrleansMl.Core.Federated.Rounds.SecondOrder;
using OrleansMl.Core.Federated.Rounds.Strategies;

namespace OrleansMl.Core.Federated.Configuration;

/// <summary>Chooses the strategy of a job whose definition names none, and keeps new strategies from the silos of an earlier release.</summary>
public static class DefaultStrategies
{
    /// <param name="known">The spec of the job being changed, which keeps its strategy; null for a new job.</param>
    /// <param name="isUpgrading">Whether a silo of the previous release may run the job.</param>
    /// <exception cref="Contracts.InvalidInputException">The job needs a finished upgrade.</exception>
    public static FederatedSpec Apply(
        FederatedDocument document,
        FederatedSpec spec,
        FederatedSpec? known,
        bool isUpgrading
    )
    {
        var isNew =
            spec.Model.Features is not null
            || spec.Strategy.Type is Newton.Type or AveragedAdaptive.Type;
        if (isNew && isUpgrading && known is null)
            throw new Contracts.InvalidInputException(
                $"A job cannot start from its features, or use the strategy {Newton.Type} or {AveragedAdaptive.Type}, until the cluster's upgrade is finished ('oml upgrade finish')."
            );
        if (document.NamesStrategy || spec.Strategy.Type == Newton.Type)
            return spec;

        var isAdaptive = known is null
            ? !isUpgrading && !document.NamesLearningRate && HasPlainMean(spec)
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
