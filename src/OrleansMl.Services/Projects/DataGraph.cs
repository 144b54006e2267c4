using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Services.Projects;

/// <summary>
/// The lineage between datasets, feature views, labelings and models, as one access check sees it. It reads only the catalog, because
/// the check may run inside the grain of the resource in question. Not thread-safe.
/// </summary>
internal sealed class DataGraph(
    Derivations derivations,
    ICatalog catalog,
    CancellationToken cancellationToken
)
{
    private readonly Dictionary<string, List<Derivation>> _steps = [];
    private Dictionary<string, FeatureViewSummary>? _views;

    /// <summary>Returns the lineage name of a resource, such as <c>data/orders</c>; null if its kind holds no data.</summary>
    public static string? NodeOf(ResourceKind kind, string name) =>
        kind switch
        {
            ResourceKind.Dataset => $"data/{name}",
            ResourceKind.FeatureView => LineageNodeIds.OfView(name),
            ResourceKind.Labeling => LineageNodeIds.OfLabeling(name),
            _ => null,
        };

    /// <summary>Returns the topic that a view reads, or null.</summary>
    public static string? TopicOf(FeatureViewSummary view) =>
        view.Source.Split(' ') is ["topic", var topic] ? topic : null;

    /// <summary>
    /// Returns a resource and everything that it derives from, each with the steps that produced the versions involved. The search ends
    /// at a model, because its predictions do not hold its training data.
    /// </summary>
    public async Task<Dictionary<string, List<Derivation>>> FindSourcesAsync(string resource)
    {
        Dictionary<string, List<Derivation>> sources = [];
        HashSet<string> seen = [resource];
        Queue<string> pending = new([resource]);
        while (pending.TryDequeue(out var node))
        {
            var source = WithoutVersion(node);
            if (LineageNodeIds.ResourceOf(source) is not var (kind, name))
                continue;

            sources.TryAdd(source, []);
            if (NodeOf(kind, name) != source)
                continue;

            var steps = (await ListStepsAsync(source)).FindAll(step =>
                node == source
                    ? WithoutVersion(step.Made) == source && !LineageStubs.IsPurged(step)
                    : step.Made == node
            );
            sources[source].AddRange(steps);
            steps.ForEach(step => seen.Add(step.Made));

            // Views and labelings follow their dataset's new versions.
            var inputs = steps
                .SelectMany(step => step.Inputs)
                .Select(input => kind is ResourceKind.Dataset ? input : WithoutVersion(input));
            if (kind is ResourceKind.Labeling)
                inputs = await FindLabeledAsync(name);
            foreach (var input in inputs.Where(seen.Add))
                pending.Enqueue(input);
        }
        return sources;
    }

    /// <summary>Returns the models that any version of a resource feeds, through feature views and derived datasets.</summary>
    public async Task<HashSet<string>> FindDependentsAsync(string resource)
    {
        HashSet<string> models = [];
        HashSet<string> seen = [resource];
        Queue<string> pending = new([resource]);
        while (pending.TryDequeue(out var current))
        {
            // A recommender has its view before its first version.
            if (await FindViewAsync(current) is { } view && CreatorOf(view) is { } creator)
                models.Add(creator);

            foreach (var step in await ListUsesAsync(current))
            {
                // Only federated versions inherit the feature views of the model that they start from.
                if (ModelOf(current) is not null && step.Operation != "rounds")
                    continue;

                // A scoring job's model is an input of its step, not the product.
                IEnumerable<string> affected =
                    step.Operation == "scoring" ? [step.Made, .. step.Inputs] : [step.Made];
                models.UnionWith(affected.Select(ModelOf).OfType<string>());

                // Anyone can take the name of a purged resource, so only that version's own uses count.
                var next = LineageStubs.IsPurged(step) ? step.Made : WithoutVersion(step.Made);
                if (step.Made.Contains('@', StringComparison.Ordinal) && seen.Add(next))
                    pending.Enqueue(next);
            }
        }
        return models;
    }

    /// <summary>Returns the recommenders whose histories a view holds.</summary>
    public async Task<HashSet<string>> FindRecommendersAsync(FeatureViewSummary view)
    {
        if (!TaskViewSources.CanRead(view.Features))
            return [];

        // Other models depend on a view through the rows that were joined with it.
        var uses = await ListUsesAsync(LineageNodeIds.OfView(view.Name));
        return
        [
            .. uses.Select(step => ModelOf(step.Made)).Append(CreatorOf(view)).OfType<string>(),
        ];
    }

    /// <summary>Returns the recommenders whose histories hold the events of a topic.</summary>
    public async Task<HashSet<string>> FindRecommendersAsync(string topic)
    {
        HashSet<string> models = [];
        foreach (var view in (await ListViewsAsync()).Values.Where(view => TopicOf(view) == topic))
            models.UnionWith(await FindRecommendersAsync(view));
        return models;
    }

    /// <summary>Returns the view that a lineage node names; null if it names something else, or the view does not exist.</summary>
    public async Task<FeatureViewSummary?> FindViewAsync(string node) =>
        LineageNodeIds.ResourceOf(node) is (ResourceKind.FeatureView, var name)
            ? (await ListViewsAsync()).GetValueOrDefault(name)
            : null;

    /// <summary>Lists the steps that used a version, or that derived another resource from any version of a resource.</summary>
    public async Task<IEnumerable<Derivation>> ListUsesAsync(string node) =>
        (await ListStepsAsync(WithoutVersion(node))).Where(step =>
            node.Contains('@', StringComparison.Ordinal)
                ? step.Inputs.Contains(node)
                : WithoutVersion(step.Made) != node
        );

    public async Task<IEnumerable<string>> ListModelsAsync(string prefix) =>
        (await catalog.ListAllAsync(new(CatalogKinds.Model, [], prefix), cancellationToken)).Select(
            row => row.Key
        );

    private static string? CreatorOf(FeatureViewSummary view) =>
        TaskViewSources.FindModel(view.Name, view.Description);

    private static string? ModelOf(string node) =>
        LineageNodeIds.ResourceOf(node) is (ResourceKind.Model, var name) ? name : null;

    private static string WithoutVersion(string node) => node.Split('@')[0];

    private async Task<IEnumerable<string>> FindLabeledAsync(string labeling) =>
        (
            await catalog.ReadAllAsync<LabelingSummary>(
                new(CatalogKinds.Labeling, [], labeling),
                cancellationToken
            )
        )
            .Where(summary => summary.Name == labeling)
            .Select(summary => NodeOf(ResourceKind.Dataset, WithoutVersion(summary.Dataset))!);

    private async Task<List<Derivation>> ListStepsAsync(string resource) =>
        _steps.GetValueOrDefault(resource)
        ?? (
            _steps[resource] = await derivations
                .ListStepsOfAnyVersionAsync(resource, cancellationToken)
                .ToListAsync(cancellationToken)
        );

    private async Task<Dictionary<string, FeatureViewSummary>> ListViewsAsync() =>
        _views ??= (
            await catalog.ReadAllAsync<FeatureViewSummary>(
                new(CatalogKinds.FeatureView, []),
                cancellationToken
            )
        )
            .DistinctBy(view => view.Name)
            .ToDictionary(view => view.Name);
}
