namespace OrleansMl.Contracts.Trust;

/// <summary>The single grain that stores the cluster's API keys. Clients outside the silos cannot call it; they use the gateway's routes.</summary>
[Alias("oml.IApiKeyRingGrain")]
[ClientAccess(Permission.None)]
public interface IApiKeyRingGrain : IGrainWithStringKey
{
    /// <summary>The key of the single grain instance.</summary>
    public const string Key = "default";

    /// <summary>Returns all API keys.</summary>
    [Alias("Get")]
    Task<ApiKeyRing> GetAsync(CancellationToken cancellationToken);

    /// <summary>Adds a key; durable when this returns.</summary>
    /// <exception cref="InvalidInputException">The name, roles, models or expiry are invalid, or there are too many keys.</exception>
    /// <exception cref="ConflictException">An unrevoked key already has the name, or the command id was used for a different command.</exception>
    [Alias("Create")]
    Task<ApiKeyOutcome> CreateAsync(ApiKeyChange change, CancellationToken cancellationToken);

    /// <summary>Replaces a key's secret; the old secret remains valid for the grace period.</summary>
    /// <exception cref="NotFoundException">No such key.</exception>
    /// <exception cref="ConflictException">The key is revoked or expired, or the command id was used for a different command.</exception>
    [Alias("Rotate")]
    Task<ApiKeyOutcome> RotateAsync(ApiKeyChange change, CancellationToken cancellationToken);

    /// <summary>Revokes a key, including a secret in its grace period. Every silo that the response lists as confirmed denies the key immediately.</summary>
    /// <exception cref="NotFoundException">No such key.</exception>
    /// <exception cref="ConflictException">The command id was used for a different command; nothing was revoked.</exception>
    [Alias("Revoke")]
    Task<ApiKeyOutcome> RevokeAsync(ApiKeyChange change, CancellationToken cancellationToken);

    /// <summary>Replaces a key's usage limits.</summary>
    /// <exception cref="InvalidInputException">A limit is out of range.</exception>
    /// <exception cref="NotFoundException">No such key.</exception>
    /// <exception cref="ConflictException">The command id was used for a different command.</exception>
    [Alias("Limit")]
    Task<ApiKeyOutcome> LimitAsync(ApiKeyChange change, CancellationToken cancellationToken);

    /// <summary>
    /// Changes a project; durable when this returns. Projects and API keys are stored together, so that silos always load a consistent
    /// snapshot of both.
    /// </summary>
    /// <exception cref="InvalidInputException">The name, quotas or share are invalid.</exception>
    /// <exception cref="NotFoundException">No such project or share.</exception>
    /// <exception cref="ConflictException">The project already exists, or the change would affect existing keys or shares.</exception>
    [Alias("ChangeProject")]
    Task<ProjectChangeResult> ChangeProjectAsync(
        ProjectChange change,
        CancellationToken cancellationToken
    );
}
