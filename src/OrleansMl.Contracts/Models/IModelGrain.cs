using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Models;

/// <summary>A model with its version numbers and aliases, keyed by name.</summary>
[Alias("oml.IModelGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelGrain : IGrainWithStringKey
{
    /// <summary>Registers the next version and applies its promotion rules; durable when this returns.</summary>
    [Alias("RegisterVersion")]
    Task<ModelVersionSnapshot> RegisterVersionAsync(
        ModelRegistration registration,
        CancellationToken cancellationToken
    );

    /// <summary>Assigns the next number to a version that is stored but not served, and returns it; durable when this returns.</summary>
    [Alias("RegisterStoredVersion")]
    Task<int> RegisterStoredVersionAsync(
        string commandId,
        string format,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the number that the next version will get; 1 if the name is unused.</summary>
    [Alias("GetNextVersion")]
    Task<int> GetNextVersionAsync(CancellationToken cancellationToken);

    /// <summary>Deletes a version with its aliases, or all versions if the version is null. Repeating the call has no effect.</summary>
    /// <exception cref="ConflictException">The model requires approval, and its champion would be deleted.</exception>
    [Alias("Delete")]
    Task DeleteAsync(int? version, string by, CancellationToken cancellationToken);

    /// <summary>Returns the model, or null if it does not exist.</summary>
    [ClientAccess(Permission.Read, ClientScope.Key)]
    [Alias("Get")]
    Task<ModelSnapshot?> GetAsync(CancellationToken cancellationToken);

    /// <summary>Returns a version by number, or null if it does not exist.</summary>
    /// <exception cref="NotFoundException">The version is one of <see cref="ModelSnapshot.StoredVersions"/>.</exception>
    [ClientAccess(Permission.Read, ClientScope.Key)]
    [Alias("GetVersion")]
    Task<ModelVersionSnapshot?> GetVersionAsync(int version, CancellationToken cancellationToken);

    /// <summary>Resolves <c>latest</c>, an alias or a numeric string to a version number; returns null if there is no match. An empty string resolves to <c>champion</c> if that alias exists, otherwise to the latest version.</summary>
    [ClientAccess(Permission.Read | Permission.Predict, ClientScope.Key)]
    [Alias("Resolve")]
    Task<int?> ResolveAsync(string reference, CancellationToken cancellationToken);

    /// <summary>Points an alias at a version, or removes it, atomically and with history.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="ConflictException">The alias does not point where the caller expected.</exception>
    [ClientAccess(Permission.Operate, ClientScope.Key, Action = "model.alias.move")]
    [Alias("MoveAlias")]
    Task<ModelSnapshot> MoveAliasAsync(AliasMove move, CancellationToken cancellationToken);

    /// <summary>
    /// Gives the alias <c>champion</c> to the version that is currently served by default. Newer versions then no longer take over the
    /// traffic automatically. An existing champion keeps the alias. Does nothing if the model has no version.
    /// </summary>
    [Alias("KeepChampion")]
    Task KeepChampionAsync(string reason, string by, CancellationToken cancellationToken);

    /// <summary>Sets the model's review rules.</summary>
    /// <exception cref="NotFoundException">No such model.</exception>
    [Alias("SetReview")]
    Task<ModelSnapshot> SetReviewAsync(
        ReviewRules rules,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>Proposes a version for the alias <c>champion</c>. A pending or approved proposal is left unchanged.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    [Alias("Propose")]
    Task<ModelSnapshot> ProposeAsync(
        int version,
        string reason,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>Approves or declines a proposed version, without moving the alias.</summary>
    /// <exception cref="NotFoundException">The version was not proposed.</exception>
    /// <exception cref="ConflictException">The caller may not decide, or a different decision was already made.</exception>
    [Alias("Decide")]
    Task<ModelSnapshot> DecideAsync(
        int version,
        bool isApproved,
        string reason,
        string by,
        CancellationToken cancellationToken
    );
}
