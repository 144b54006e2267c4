using System.Text.Json;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <summary>Projects, their quotas and the resources that they share.</summary>
public sealed class ProjectsClient : IProjectsClient
{
    private readonly GatewayTransport _transport;

    internal ProjectsClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Lists the projects that the caller may read, beginning with the default project.</summary>
    /// <exception cref="OrleansMlException">No response.</exception>
    public Task<IReadOnlyList<ProjectSnapshot>> ListAsync(
        CancellationToken cancellationToken = default
    ) => Path().GetAsync<IReadOnlyList<ProjectSnapshot>>(cancellationToken);

    /// <summary>Gets a project with its quotas, usage and shares.</summary>
    /// <exception cref="OrleansMlException">No such project; <c>forbidden</c> without a role in it. Also thrown if the server does not respond.</exception>
    public Task<ProjectDetails> GetAsync(
        string name,
        CancellationToken cancellationToken = default
    ) => Path().Add(name).GetAsync<ProjectDetails>(cancellationToken);

    /// <summary>Creates a project. Requires a cluster administrator.</summary>
    /// <exception cref="OrleansMlException"><c>conflict</c> if the project or a resource with its prefix exists; <c>invalid_input</c>. Also thrown if the server does not respond.</exception>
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

    /// <summary>Replaces all quotas of a project. Requires a cluster administrator.</summary>
    /// <exception cref="OrleansMlException">No such project; <c>invalid_input</c>. Also thrown if the server does not respond.</exception>
    public Task<ProjectChangeResult> SetQuotasAsync(
        string name,
        ProjectQuotas quotas,
        CancellationToken cancellationToken = default
    ) =>
        Path()
            .Add(name, "quotas")
            .With("commandId", NewCommand())
            .PutAsync<ProjectChangeResult>(GatewayContent.Json(quotas), cancellationToken);

    /// <summary>Deletes a project that has no resources and no keys. Requires a cluster administrator.</summary>
    /// <exception cref="OrleansMlException">No such project; <c>conflict</c> if it is not empty. Also thrown if the server does not respond.</exception>
    public Task<ProjectChangeResult> DeleteAsync(
        string name,
        CancellationToken cancellationToken = default
    ) =>
        Path()
            .Add(name)
            .With("commandId", NewCommand())
            .DeleteAsync<ProjectChangeResult>(cancellationToken);

    /// <summary>Lets another project read a resource. Requires the admin role in the resource's project.</summary>
    /// <exception cref="OrleansMlException">No such resource or project; <c>invalid_input</c> for a kind that cannot be shared. Also thrown if the server does not respond.</exception>
    public Task<ProjectChangeResult> ShareAsync(
        ProjectShare share,
        CancellationToken cancellationToken = default
    ) =>
        Path(share)
            .PutAsync<ProjectChangeResult>(() => new ByteArrayContent([]), cancellationToken);

    /// <summary>Revokes a share. Requires the admin role in the resource's project.</summary>
    /// <exception cref="OrleansMlException">No such share, or no response.</exception>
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
