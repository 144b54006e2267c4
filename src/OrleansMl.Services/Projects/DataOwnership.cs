using OrleansMl.Contracts;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Services.Projects;

/// <summary>
/// Finds the models that a dataset, feature view or labeling belongs to, from what it holds. A resource inherits the claims on
/// everything that it derives from. Nothing is stored, so the data of every release is covered.
/// </summary>
internal sealed class DataOwnership(DataGraph graph)
{
    /// <summary>Lists the claims on a resource. A resource without any belongs to no model.</summary>
    /// <param name="resource">The resource's lineage name, without a version.</param>
    public async Task<List<DataClaim>> FindClaimsAsync(string resource)
    {
        List<DataClaim> claims = [];
        foreach (var (source, steps) in await graph.FindSourcesAsync(resource))
        {
            var (kind, name) = LineageNodeIds.ResourceOf(source)!.Value;
            var own = kind switch
            {
                ResourceKind.Model => [new(DataClaimKind.Content, [name])],
                ResourceKind.Dataset => await FindDatasetClaimsAsync(source, name, steps),
                ResourceKind.FeatureView => await FindViewClaimsAsync(source, name),
                _ => [],
            };
            claims.AddRange(own);

            // Predictions stay with the model that made them, even if they feed another.
            if (
                own.Count == 0
                && !steps.Exists(step => step.Operation == "scoring")
                && await graph.FindDependentsAsync(source) is { Count: > 0 } dependents
            )
                claims.Add(new(DataClaimKind.Content, dependents));
        }
        return claims;
    }

    private async Task<List<DataClaim>> FindDatasetClaimsAsync(
        string dataset,
        string name,
        List<Derivation> steps
    )
    {
        // The source covers request logs of any name, and what a deleted model left. The name covers rows that were added by hand.
        List<DataClaim> claims =
        [
            .. NamesAfter(DatasetSources.Outcomes)
                .Concat(NamesAfter(DatasetSources.Requests))
                .Union(await FindModelsByNameAsync(ResourceKind.Dataset, name))
                .Select(model => new DataClaim(DataClaimKind.Records, [model])),
        ];
        if (claims.Count == 0 && steps.Count == 0)
            claims.AddRange(Reserve(ResourceKind.Dataset, name));

        // A view serves a topic's events before it appends them.
        var topics = NamesAfter(DatasetSources.Events).ToHashSet();
        foreach (var use in await graph.ListUsesAsync(dataset))
        {
            if (
                await graph.FindViewAsync(use.Made) is { } view
                && DataGraph.TopicOf(view) is { } topic
            )
                topics.Add(topic);
        }

        foreach (var topic in topics)
        {
            var recommenders = await graph.FindRecommendersAsync(topic);
            claims.Add(
                new(
                    recommenders.Count > 0 ? DataClaimKind.Records : DataClaimKind.Content,
                    [.. recommenders.Union(await graph.FindDependentsAsync(dataset))]
                )
            );
        }
        return claims;

        IEnumerable<string> NamesAfter(string prefix) =>
            steps.Select(step => DatasetSources.FindName(step.Text, prefix)).OfType<string>();
    }

    private async Task<List<DataClaim>> FindViewClaimsAsync(string node, string name)
    {
        if (await graph.FindViewAsync(node) is { } view)
            return await graph.FindRecommendersAsync(view) is { Count: > 0 } recommenders
                ? [new(DataClaimKind.Records, recommenders)]
                : [];

        return await FindModelsByNameAsync(ResourceKind.FeatureView, name) is [_, ..] models
            ? [new(DataClaimKind.Name, models)]
            : Reserve(ResourceKind.FeatureView, name);
    }

    /// <summary>Returns the existing models for which the cluster would create a resource of this name.</summary>
    private async Task<List<string>> FindModelsByNameAsync(ResourceKind kind, string name)
    {
        var prefix = MayBeShortened(name)
            ? name[..(name.Length / 2)]
            : OwnedNames.FindStem(kind, name);
        return prefix is null
            ? []
            :
            [
                .. (await graph.ListModelsAsync(prefix)).Where(model =>
                    OwnedNames.Of(kind, model).Contains(name)
                ),
            ];
    }

    // Keeps a name free for a model that does not exist yet.
    private static List<DataClaim> Reserve(ResourceKind kind, string name) =>
        !MayBeShortened(name) && OwnedNames.FindStem(kind, name) is { } model
            ? [new(DataClaimKind.Name, [model])]
            : [];

    private static bool MayBeShortened(string name) => name.Length == ResourceName.MaxLength;
}
