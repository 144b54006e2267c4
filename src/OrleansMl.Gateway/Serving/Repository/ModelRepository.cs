using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Residency;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Serving.Repository;

/// <summary>The protocol's model repository: the model registry plus the load state on serving silos.</summary>
internal sealed class ModelRepository(
    ICatalog catalog,
    AccessPolicy policy,
    ModelRoutes routes,
    IModelResidency residency,
    IOptions<GatewayOptions> options
)
{
    private const int Page = 1000;

    /// <summary>
    /// Lists every version with its state, ordered by name and number. READY: loaded on a silo, or loaded on first request. UNAVAILABLE:
    /// unloaded by an operator, or its last load failed on every silo.
    /// </summary>
    /// <exception cref="InvalidInputException">The number of versions exceeds the list limit.</exception>
    public async Task<IReadOnlyList<RepositoryEntry>> IndexAsync(
        bool readyOnly,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var versions = await VersionsAsync(caller, cancellationToken);
        var resident = (await residency.IndexAsync(cancellationToken)).ToLookup(there =>
            there.Version
        );
        var unloaded = await residency.ListUnloadedAsync(cancellationToken);
        var entries = new List<RepositoryEntry>(versions.Count);
        foreach (var version in versions)
        {
            var entry = Describe(version, [.. resident[version]], unloaded.Contains(version));
            if (!readyOnly || entry.State == RepositoryEntry.Ready)
                entries.Add(entry);
        }
        return entries;
    }

    /// <summary>Loads the served or specified version on every serving silo and re-enables it.</summary>
    public async Task<ModelVersionId> LoadAsync(
        string model,
        string reference,
        CancellationToken cancellationToken
    )
    {
        var version = await FindAsync(model, reference, cancellationToken);
        await residency.LoadAsync(version, cancellationToken);
        return version;
    }

    /// <summary>Unloads the served or specified version from all silos. Its requests are rejected until it is loaded again.</summary>
    public async Task<ModelVersionId> UnloadAsync(
        string model,
        string reference,
        CancellationToken cancellationToken
    )
    {
        var version = await FindAsync(model, reference, cancellationToken);
        await residency.UnloadAsync(version, cancellationToken);
        return version;
    }

    /// <summary>Rejects unsupported repository parameters. Clients send <c>unload_dependents</c> = false with every unload.</summary>
    /// <exception cref="InvalidInputException">The parameter is unsupported. Requests cannot supply files or configurations, or unload dependents.</exception>
    public static void RequireKnown(string parameter, bool isFalse)
    {
        if (parameter is not "version" && !(parameter is "unload_dependents" && isFalse))
            throw new InvalidInputException(
                $"failed to load: the parameter '{parameter}' or its value is not supported. A load request cannot replace a model's files or configuration. An unload request affects only the model that it names. To change a model's files, import a new version into the registry. To change a model's configuration, use /api/v1/models/MODEL/serving. To unload dependent models, unload each one by name."
            );
    }

    private async Task<ModelVersionId> FindAsync(
        string model,
        string reference,
        CancellationToken cancellationToken
    ) =>
        VersionReferences.Resolve(
            (await routes.GetAsync(model, cancellationToken)).Model,
            reference
        );

    /// <summary>Lists the versions that a caller may see, ordered by name and number.</summary>
    public async Task<List<ModelVersionId>> VersionsAsync(
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var limit = options.Value.MaxRepositoryIndex;
        var visible = policy.Visible(
            caller.Grant,
            Permission.Read | Permission.Predict,
            ResourceKind.Model
        );
        var versions = new List<ModelVersionId>();
        for (var offset = 0; ; offset += Page)
        {
            var page = await catalog.ListAsync(
                new CatalogQuery(CatalogKinds.ModelVersion, [], KeyPrefix: null, offset, Page)
                {
                    Names = visible,
                },
                cancellationToken
            );
            versions.AddRange(
                page.Select(entry => ModelVersionId.Parse(entry.Key))
                    .Where(version => caller.Models.Permit(version.Name))
            );
            if (versions.Count > limit)
                throw new InvalidInputException(
                    $"The model repository has more than {limit} model versions, the limit set by {GatewayOptions.Section}:{nameof(GatewayOptions.MaxRepositoryIndex)}. Use the paginated list at /api/v1/models."
                );
            if (page.Count < Page)
                break;
        }
        versions.Sort(
            (a, b) =>
                string.CompareOrdinal(a.Name, b.Name) is not 0 and var order
                    ? order
                    : a.Version.CompareTo(b.Version)
        );
        return versions;
    }

    private static RepositoryEntry Describe(
        ModelVersionId version,
        ModelResidence[] resident,
        bool isUnloaded
    )
    {
        if (resident.Any(there => there.State == ModelResidenceState.Ready))
            return new(version, RepositoryEntry.Ready, "");
        if (resident.Any(there => there.State == ModelResidenceState.Loading))
            return new(version, RepositoryEntry.Loading, "");
        if (resident.FirstOrDefault() is { } failed)
            return new(version, RepositoryEntry.Unavailable, failed.Reason);
        return isUnloaded
            ? new(version, RepositoryEntry.Unavailable, "unloaded")
            : new(version, RepositoryEntry.Ready, "");
    }
}
