using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Models;

/// <summary>A registered model with its version numbers and aliases. The grain's key is the model's name.</summary>
[Alias("oml.IModelGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelGrain : IGrainWithStringKey
{
    /// <summary>Registers the model's next version and applies that version's promotion rules. The registration is durable when the call returns.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("RegisterVersion")]
    Task<ModelVersionSnapshot> RegisterVersionAsync(
        ModelRegistration registration,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Registers a model version for storage only, and returns its number. Such a version cannot be served. The registration is durable
    /// when the call returns.
    /// </summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("RegisterStoredVersion")]
    Task<int> RegisterStoredVersionAsync(
        string commandId,
        string format,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the number that the model's next version will get. The number is 1 if the model name has never been used.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("GetNextVersion")]
    Task<int> GetNextVersionAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Moves a model version to the trash, or the whole model if the version is null. Repeating the call has no effect.
    /// </summary>
    /// <exception cref="ConflictException">A version is in use, for example because it has an alias.</exception>
    [Alias("Delete")]
    Task DeleteAsync(int? version, string by, CancellationToken cancellationToken);

    /// <summary>Returns the model, or null if it does not exist.</summary>
    [ClientAccess(Permission.Read, ClientScope.Key)]
    [Alias("Get")]
    Task<ModelSnapshot?> GetAsync(CancellationToken cancellationToken);

    /// <summary>Returns a version by number, or null if it does not exist.</summary>
    /// <exception cref="NotFoundException">The version is only stored and cannot be served; see <see cref="ModelSnapshot.StoredVersions"/>.</exception>
    [ClientAccess(Permission.Read, ClientScope.Key)]
    [Alias("GetVersion")]
    Task<ModelVersionSnapshot?> GetVersionAsync(int version, CancellationToken cancellationToken);

    /// <summary>
    /// Resolves <c>latest</c>, an alias or a numeric string to a version number. Returns null if no version matches. An empty string
    /// resolves to <c>champion</c> if that alias exists, otherwise to the latest version.
    /// </summary>
    [ClientAccess(Permission.Read | Permission.Predict, ClientScope.Key)]
    [Alias("Resolve")]
    Task<int?> ResolveAsync(string reference, CancellationToken cancellationToken);

    /// <summary>Atomically points an alias at a version, or removes the alias. The change is recorded in the model's alias history.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="ConflictException">The alias does not point to the version that the caller expected.</exception>
    [ClientAccess(Permission.Operate, ClientScope.Key, Action = "model.alias.move")]
    [Alias("MoveAlias")]
    Task<ModelSnapshot> MoveAliasAsync(AliasMove move, CancellationToken cancellationToken);

    /// <summary>
    /// Gives the alias <c>champion</c> to the version that is currently served by default. After this call, newer versions no longer take
    /// over the traffic automatically. An existing champion keeps the alias. The call does nothing if the model has no versions.
    /// </summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("KeepChampion")]
    Task KeepChampionAsync(string reason, string by, CancellationToken cancellationToken);

    /// <summary>Sets whether the model's versions require approval, and who may approve them.</summary>
    /// <exception cref="NotFoundException">No such model.</exception>
    [Alias("SetReview")]
    Task<ModelSnapshot> SetReviewAsync(
        ReviewRules rules,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Proposes that a version receive the alias <c>champion</c>. If the version already has a pending or approved proposal, that proposal
    /// is left unchanged.
    /// </summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    [Alias("Propose")]
    Task<ModelSnapshot> ProposeAsync(
        int version,
        string reason,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>Approves or declines a proposed version, without moving the alias <c>champion</c>.</summary>
    /// <exception cref="NotFoundException">The version was not proposed.</exception>
    /// <exception cref="ConflictException">The caller is not allowed to approve or decline this version, or the proposal already has a different decision.</exception>
    [Alias("Decide")]
    Task<ModelSnapshot> DecideAsync(
        int version,
        bool isApproved,
        string reason,
        string by,
        CancellationToken cancellationToken
    );
}
