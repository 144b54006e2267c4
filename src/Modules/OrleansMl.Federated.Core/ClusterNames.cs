using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core;

/// <summary>The names under which a job's models are registered.</summary>
public static class ClusterNames
{
    /// <summary>Returns <see cref="FederatedModel.RegisterAs"/>, suffixed with <c>-cluster-0</c> and so on if the job has several models.</summary>
    public static IReadOnlyList<string> Of(FederatedModel model)
    {
        ArgumentNullException.ThrowIfNull(model);
        return model.Clusters == 1
            ? [model.RegisterAs]
            :
            [
                .. Enumerable
                    .Range(0, model.Clusters)
                    .Select(cluster => $"{model.RegisterAs}-cluster-{cluster}"),
            ];
    }

    /// <summary>Returns the name of the metric for the fraction of a round's examples from devices that chose a model.</summary>
    /// <param name="cluster">The zero-based cluster index.</param>
    public static string Share(int cluster) => $"cluster_{cluster}_share";
}
