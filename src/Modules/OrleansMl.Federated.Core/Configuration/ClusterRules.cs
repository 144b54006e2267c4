using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Core.Rounds.Strategies;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Finds settings incompatible with clustered training, in which each device updates one model and sends zeros for the others.</summary>
internal static class ClusterRules
{
    public static IEnumerable<FederatedProblem> Find(FederatedSpec spec)
    {
        var model = spec.Model;
        var screening = spec.Screening;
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
                "personal parameters cannot be combined with model.clusters. A device can switch between the cluster models, but its personal parameters fit only the model that it trained last. Remove one of the two settings."
            );
        if (spec.Strategy.Type is Scaffold.Type or FedNova.Type or QFedAvg.Type or FedBuff.Type)
            yield return new(
                "strategy.type",
                $"model.clusters cannot be combined with {spec.Strategy.Type}. Each of the {model.Clusters} models needs the mean of its devices' updates, weighted by example count. The strategy {spec.Strategy.Type} combines updates differently. Choose a mean-based strategy such as fedavg, or remove model.clusters."
            );
        if (spec.Aggregation.Rule != RobustRules.Mean)
            yield return new(
                "aggregation.rule",
                $"expected {RobustRules.Mean}, got {spec.Aggregation.Rule}. Robust aggregation cannot be combined with model.clusters: devices send zeros for the models that they did not train, and those zeros would outvote the real updates."
            );
        if (spec.Update.Encoding is UpdateEncoding.TopK)
            yield return new(
                "update.encoding",
                "top_k cannot be combined with model.clusters. With top_k, a device adds the values that it did not send to its next update. That update may be for a different model. Choose int8, int4 or random_mask."
            );
        if (screening.MinCosine > -1)
            yield return new(
                "screening.min_cosine",
                "cannot be combined with model.clusters. 'min_cosine' assumes that all devices update the same model, but each cluster of devices has its own model. Remove one of the two settings."
            );
        if (screening.MaxLossRatio > 0)
            yield return new(
                "screening.max_loss_ratio",
                "cannot be combined with model.clusters. 'max_loss_ratio' tests every update on the same data, but each cluster of devices trains its own model on different data. Remove one of the two settings."
            );
    }
}
