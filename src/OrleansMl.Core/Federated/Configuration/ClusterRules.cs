using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Rounds.Robust;
using OrleansMl.Core.Rounds.Strategies;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Core.Federated.Configuration;

/// <summary>What doesn't go with several models, of which each device changes one and sends zeros for the others.</summary>
internal static class ClusterRules
{
    public static IEnumerable<FederatedProblem> Find(FederatedSpec spec)
    {
        var (model, screening) = (spec.Model, spec.Screening);
        if (model.Clusters is < 1 or > ClusterTensors.Most)
            yield return new(
                "model.clusters",
                $"expected 1 to {ClusterTensors.Most}, got {model.Clusters}."
            );
        if (model.Clusters <= 1)
            yield break;
        if (ClusterNames.Of(model)[^1].Length > ResourceName.MaxLength)
            yield return new(
                "model.register_as",
                $"the models are registered under names such as '{ClusterNames.Of(model)[^1]}', which must have at most {ResourceName.MaxLength} characters; choose a shorter name."
            );
        if (model.Personal.Count > 0)
            yield return new(
                "model.personal",
                "personal parameters cannot be combined with model.clusters, because they would be valid only for the model that the device trained last; remove one of the two settings."
            );
        if (spec.Strategy.Type is Scaffold.Type or FedNova.Type or QFedAvg.Type or FedBuff.Type)
            yield return new(
                "strategy.type",
                $"model.clusters cannot be combined with {spec.Strategy.Type}. Each of the {model.Clusters} models is updated with the example-weighted mean of its devices' updates, but {spec.Strategy.Type} does not use example-weighted averaging. Choose a mean-based strategy such as fedavg, or remove model.clusters."
            );
        if (spec.Aggregation.Rule != RobustRules.Mean)
            yield return new(
                "aggregation.rule",
                $"expected {RobustRules.Mean}, got {spec.Aggregation.Rule}. Robust aggregation cannot be combined with model.clusters: devices send zeros for the models that they did not train, and those zeros would outvote the real updates."
            );
        if (spec.Update.Encoding is UpdateEncoding.TopK)
            yield return new(
                "update.encoding",
                "top_k cannot be combined with model.clusters. Values omitted from one update carry over to the next update, which may be for a different model. Choose int8, int4 or random_mask."
            );
        if (screening.MinCosine > -1)
            yield return new(
                "screening.min_cosine",
                "cannot be combined with model.clusters, because each update changes only one model, while this check compares it with the previous round's change to all models. Remove one of the two settings."
            );
        if (screening.MaxLossRatio > 0)
            yield return new(
                "screening.max_loss_ratio",
                "cannot be combined with model.clusters, because this check measures the loss on data from all clusters, while an update is trained for only one cluster; remove one of the two settings."
            );
    }
}
