using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Projects;

namespace OrleansMl.Services.Security;

/// <summary>
/// The single grain that stores the cluster's API keys. Orleans clients cannot call this grain and must manage keys through the gateway's
/// HTTP API.
/// </summary>
[Alias("oml.IApiKeyRingGrain")]
[ClientAccess(Permission.None)]
public interface IApiKeyRingGrain : IGrainWithStringKey
{
    /// <summary>The key of the single grain instance.</summary>
    public const string Key = "default";

    /// <summary>Returns all API keys.</summary>
    [Alias("Get")]
    Task<ApiKeyRing> GetAsync(CancellationToken cancellationToken);

    /// <summary>Adds an API key, and returns once the change is durable.</summary>
    /// <exception cref="InvalidInputException">The new API key's name, roles, models or expiry time are invalid, or the cluster has too many keys.</exception>
    /// <exception cref="ConflictException">An unrevoked key already has the name, or the command id was used for a different command.</exception>
    [Alias("Create")]
    Task<ApiKeyOutcome> CreateAsync(ApiKeyChange change, CancellationToken cancellationToken);

    /// <summary>Replaces a key's secret; the old secret remains valid for the grace period.</summary>
    /// <exception cref="NotFoundException">No such key.</exception>
    /// <exception cref="ConflictException">The key is revoked or expired, or the command id was used for a different command.</exception>
    [Alias("Rotate")]
    Task<ApiKeyOutcome> RotateAsync(ApiKeyChange change, CancellationToken cancellationToken);

    /// <summary>
    /// Revokes an API key, including any previous secret that is still valid after a rotation. The response lists the silos that
    /// confirmed the change. These silos reject the key immediately.
    /// </summary>
    /// <exception cref="NotFoundException">No such key.</exception>
    /// <exception cref="ConflictException">The command id was already used for a different command, so no key was revoked.</exception>
    [Alias("Revoke")]
    Task<ApiKeyOutcome> RevokeAsync(ApiKeyChange change, CancellationToken cancellationToken);

    /// <summary>Replaces a key's usage limits.</summary>
    /// <exception cref="InvalidInputException">A limit is out of range.</exception>
    /// <exception cref="NotFoundException">No such key.</exception>
    /// <exception cref="ConflictException">The command id was used for a different command.</exception>
    [Alias("Limit")]
    Task<ApiKeyOutcome> LimitAsync(ApiKeyChange change, CancellationToken cancellationToken);

    /// <summary>
    /// Changes a project, and returns once the change is durable. Projects and API keys are stored together, so that silos always load a
    /// consistent snapshot of both.
    /// </summary>
    /// <exception cref="InvalidInputException">The change contains an invalid project name, quota or sharing request.</exception>
    /// <exception cref="NotFoundException">The project does not exist, or the call tries to unshare a resource that is not shared.</exception>
    /// <exception cref="ConflictException">The project already exists, or the change would affect existing API keys or shared resources.</exception>
    [Alias("ChangeProject")]
    Task<ProjectChangeResult> ChangeProjectAsync(
        ProjectChange change,
        CancellationToken cancellationToken
    );
}
