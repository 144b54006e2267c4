using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Services.Projects;

/// <summary>
/// Protects data like the models that it belongs to (<see cref="DataOwnership"/>), at every entrance. It follows <see cref="AccessPolicy"/>,
/// which decides by names alone. A key that is limited to some models reads and changes no other model's data.
/// </summary>
public sealed class ModelScopeGuard(
    Derivations derivations,
    ICatalog catalog,
    IProjects projects,
    AccessPolicy policy,
    IGrainFactory grains
)
{
    private const string Remedy = "ask an administrator for an API key with access to that model";

    /// <summary>Throws if a task or definition would read or change data that the caller may not.</summary>
    /// <param name="caller">The caller; null for a call from a silo.</param>
    /// <param name="uses">The resources. They are not enumerated for a caller with access to all models.</param>
    /// <exception cref="AccessRefusedException">A resource belongs to a model outside the caller's scope.</exception>
    public async Task RequireAsync(
        AccessGrant? caller,
        IEnumerable<ResourceUse> uses,
        CancellationToken cancellationToken
    )
    {
        if (caller is null || caller.Models.All)
            return;

        var graph = new DataGraph(derivations, catalog, cancellationToken);
        foreach (var use in uses.OrderBy(use => !use.IsWrite))
        {
            if (await DenyLimitedAsync(caller, use, graph, cancellationToken) is { } denial)
                throw new AccessRefusedException(denial);
        }
    }

    /// <summary>Returns why a caller that is limited to some models may not perform an operation on the resource that it addresses, or null.</summary>
    public async Task<string?> DenialAsync(
        AccessGrant caller,
        AccessRule rule,
        string name,
        CancellationToken cancellationToken
    )
    {
        if (rule.Target is not AccessTarget.Resource || DataGraph.NodeOf(rule.Kind, name) is null)
            return null;

        var use =
            (rule.Any & (Permission.Read | Permission.Predict)) == Permission.None
                ? ResourceUse.Change(rule.Kind, name)
                : ResourceUse.Read(rule.Kind, name);
        var graph = new DataGraph(derivations, catalog, cancellationToken);
        return await DenyLimitedAsync(caller, use, graph, cancellationToken);
    }

    /// <summary>Returns why a caller that is limited to some models may not read a dataset or feature view, or null.</summary>
    public Task<string?> ReadDenialAsync(
        AccessGrant caller,
        ResourceKind kind,
        string name,
        CancellationToken cancellationToken
    ) =>
        DenyLimitedAsync(
            caller,
            ResourceUse.Read(kind, name),
            new(derivations, catalog, cancellationToken),
            cancellationToken
        );

    /// <summary>Returns the names of a kind that a caller may read, without the data of models outside its scope; null if that is every name.</summary>
    public async Task<NameFilter?> VisibleAsync(
        AccessGrant caller,
        ResourceKind kind,
        CancellationToken cancellationToken
    )
    {
        var visible = policy.Visible(caller, Permission.Read, kind);
        var catalogKind = kind switch
        {
            ResourceKind.Dataset => CatalogKinds.Dataset,
            ResourceKind.FeatureView => CatalogKinds.FeatureView,
            ResourceKind.Labeling => CatalogKinds.Labeling,
            _ => null,
        };
        if (caller.Models.All || catalogKind is null)
            return visible;

        var graph = new DataGraph(derivations, catalog, cancellationToken);
        var query = new CatalogQuery(catalogKind, []) { Names = visible };
        HashSet<string> readable = [];
        foreach (var row in await catalog.ListAllAsync(query, cancellationToken))
        {
            if (await FindDataReasonAsync(caller, ResourceUse.Read(kind, row.Key), graph) is null)
                readable.Add(row.Key);
        }
        return NameFilter.OwnedBy(projects) with { Shared = readable };
    }

    /// <summary>Checks whether the caller's roles cover a resource even if it holds a model's records.</summary>
    internal bool MayReadRecords(AccessGrant caller, ResourceUse use) =>
        policy.Allows(caller, Permission.Read, use.Kind, use.Name);

    /// <summary>Checks whether a resource holds, or derives from, a model's outcomes, requests or histories.</summary>
    internal async Task<bool> HoldsRecordsAsync(
        ResourceUse use,
        CancellationToken cancellationToken
    )
    {
        var ownership = new DataOwnership(new(derivations, catalog, cancellationToken));
        var claims = await ownership.FindClaimsAsync(DataGraph.NodeOf(use.Kind, use.Name)!);
        return claims.Exists(claim => claim.Kind is DataClaimKind.Records);
    }

    private async Task<string?> DenyLimitedAsync(
        AccessGrant caller,
        ResourceUse use,
        DataGraph graph,
        CancellationToken cancellationToken
    )
    {
        if (caller.Models.All)
            return null;
        if (use.Kind is ResourceKind.Model)
            return AccessPolicy.ModelDenial(caller, use.Name);

        var reason =
            use.Kind is ResourceKind.Topic
                ? await FindTopicReasonAsync(caller.Models, use, graph, cancellationToken)
                : await FindDataReasonAsync(caller, use, graph);
        return reason is null
            ? null
            : $"'{caller.Name}' is limited to the models {caller.Models}. The caller cannot {(use.IsWrite ? "change" : "read")} {use}, because {reason}.";
    }

    // The only topic that a limited key can name is the one that its recommender's run creates, or already reads.
    private async Task<string?> FindTopicReasonAsync(
        ModelPatterns scope,
        ResourceUse use,
        DataGraph graph,
        CancellationToken cancellationToken
    ) =>
        use.Access is ResourceAccess.Store
        && (
            (await graph.FindRecommendersAsync(use.Name)).Any(model => scope.Permit(model))
            || await grains.GetGrain<ITopicSettingsGrain>(use.Name).GetAsync(cancellationToken)
                is null
        )
            ? null
            : "topics require access to all models";

    private async Task<string?> FindDataReasonAsync(
        AccessGrant caller,
        ResourceUse use,
        DataGraph graph
    )
    {
        if (DataGraph.NodeOf(use.Kind, use.Name) is not { } resource)
            return null;
        if (!MayReadRecords(caller, use))
            return "without the Read permission for it, such a key gets only what those models return";

        if (use.IsWrite)
        {
            var dependents = await graph.FindDependentsAsync(resource);
            if (dependents.FirstOrDefault(model => !caller.Models.Permit(model)) is { } outside)
                return $"{Describe(outside)} depends on it. Save your data under another name, or {Remedy}";
        }

        var claims = await new DataOwnership(graph).FindClaimsAsync(resource);
        return claims.Find(claim => !claim.Models.Any(model => caller.Models.Permit(model))) switch
        {
            null => null,
            { Models.Count: 0 } => "it holds the events of a topic that feeds none of those models",
            { Kind: DataClaimKind.Name } claim =>
                $"its name is reserved for {Describe(claim.Models.First())}. Choose another name, or {Remedy}",
            var claim =>
                $"it holds data of {Describe(claim.Models.First())}. Use other data, or {Remedy}",
        };

        string Describe(string model) =>
            projects.OwnerOf(model) == projects.OwnerOf(use.Name)
                ? $"model '{model}'"
                : "a model of another project";
    }
}
