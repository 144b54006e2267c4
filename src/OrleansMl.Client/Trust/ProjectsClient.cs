using System.Text.Json;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <summary>Manages projects, their quotas and the resources that they share.</summary>
public sealed class ProjectsClient : IProjectsClient
{
    private readonly GatewayTransport _transport;

    internal ProjectsClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Lists the projects that the caller may read, beginning with the default project.</summary>
    /// <exception cref="OrleansMlException">The cluster did not respond.</exception>
    public Task<IReadOnlyList<ProjectSnapshot>> ListAsync(
        CancellationToken cancellationToken = default
    ) => Path().GetAsync<IReadOnlyList<ProjectSnapshot>>(cancellationToken);

    /// <summary>Gets a project with its quotas, usage and shared resources.</summary>
    /// <exception cref="OrleansMlException">The project does not exist, the caller has no role in the project (<c>forbidden</c>), or the cluster did not respond.</exception>
    public Task<ProjectDetails> GetAsync(
        string name,
        CancellationToken cancellationToken = default
    ) => Path().Add(name).GetAsync<ProjectDetails>(cancellationToken);

    /// <summary>Creates a project. The caller must be a cluster administrator.</summary>
    /// <exception cref="OrleansMlException">
    /// The project already exists, or its name clashes with an existing resource (<c>conflict</c>). For example, you cannot create the
    /// project <c>shop</c> if a dataset is already named <c>shop.orders</c>. The exception is also thrown if the request is invalid
    /// (<c>invalid_input</c>) or the cluster does not respond.
    /// </exception>
    public Task<ProjectChangeResult> CreateAsync(
        ProjectRequest request,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(request);
        return Path()
            .PostAsync<ProjectChangeResult>(
                GatewayContent.Json(request with { CommandId = request.CommandId ?? NewCommand() }),
                cancellationToken
            );
    }

    /// <summary>Replaces all quotas of a project. The caller must be a cluster administrator.</summary>
    /// <exception cref="OrleansMlException">The project does not exist, a quota is invalid (<c>invalid_input</c>), or the cluster did not respond.</exception>
    public Task<ProjectChangeResult> SetQuotasAsync(
        string name,
        ProjectQuotas quotas,
        CancellationToken cancellationToken = default
    ) =>
        Path()
            .Add(name, "quotas")
            .With("commandId", NewCommand())
            .PutAsync<ProjectChangeResult>(GatewayContent.Json(quotas), cancellationToken);

    /// <summary>Deletes a project that has no resources and no API keys. The caller must be a cluster administrator.</summary>
    /// <exception cref="OrleansMlException">The project does not exist, the project is not empty (<c>conflict</c>), or the cluster did not respond.</exception>
    public Task<ProjectChangeResult> DeleteAsync(
        string name,
        CancellationToken cancellationToken = default
    ) =>
        Path()
            .Add(name)
            .With("commandId", NewCommand())
            .DeleteAsync<ProjectChangeResult>(cancellationToken);

    /// <summary>Lets another project read a resource. The caller needs the admin role in the project that owns the resource.</summary>
    /// <exception cref="OrleansMlException">
    /// The resource or project does not exist, this kind of resource cannot be shared (<c>invalid_input</c>), or the cluster did not
    /// respond.
    /// </exception>
    public Task<ProjectChangeResult> ShareAsync(
        ProjectShare share,
        CancellationToken cancellationToken = default
    ) =>
        Path(share)
            .PutAsync<ProjectChangeResult>(() => new ByteArrayContent([]), cancellationToken);

    /// <summary>Stops sharing a resource with another project. The caller needs the admin role in the project that owns the resource.</summary>
    /// <exception cref="OrleansMlException">The resource is not shared with that project, or the cluster did not respond.</exception>
    public Task<ProjectChangeResult> UnshareAsync(
        ProjectShare share,
        CancellationToken cancellationToken = default
    ) => Path(share).DeleteAsync<ProjectChangeResult>(cancellationToken);

    private GatewayPath Path() => _transport.At("api/v1/projects");

    private GatewayPath Path(ProjectShare share)
    {
        ArgumentNullException.ThrowIfNull(share);
        var kind = JsonNamingPolicy.KebabCaseLower.ConvertName(share.Kind.ToString());
        return _transport
            .At("api/v1/shares")
            .Add(kind, share.Name, share.With)
            .With("commandId", NewCommand());
    }

    private string NewCommand() => CommandId.New(_transport.Options.TimeProvider);
}
