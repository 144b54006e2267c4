using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Models;

/// <summary>A model by its name: its versions' numbers and its aliases.</summary>
[Alias("oml.IModelGrain")]
[ClientAccess(Permission.None)]
public interface IModelGrain : IGrainWithStringKey
{
    /// <summary>Registers the next version and applies its promotion rules; durable when this returns.</summary>
    [Alias("RegisterVersion")]
    Task<ModelVersionSnapshot> RegisterVersionAsync(
        ModelRegistration registration,
        CancellationToken cancellationToken
    );

    /// <summary>The model, or null when there is none of this name.</summary>
    [ClientAccess(Permission.Read | Permission.Predict, ClientScope.Key)]
    [Alias("Get")]
    Task<ModelSnapshot?> GetAsync(CancellationToken cancellationToken);

    /// <summary>A version by number, or null.</summary>
    [ClientAccess(Permission.Read | Permission.Predict, ClientScope.Key)]
    [Alias("GetVersion")]
    Task<ModelVersionSnapshot?> GetVersionAsync(int version, CancellationToken cancellationToken);

    /// <summary>The number behind <c>latest</c>, an alias or a number as text; null when there is none. An empty text is <c>champion</c> if that alias exists, else the newest.</summary>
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
    /// Keeps calls without a version with the version that answers them now, under the alias <c>champion</c>: newer ones no longer get them by being
    /// the newest. Nothing happens where that is so already, or there is no version yet.
    /// </summary>
    [Alias("KeepChampion")]
    Task KeepChampionAsync(string reason, string by, CancellationToken cancellationToken);

    /// <summary>Sets who decides about its versions.</summary>
    /// <exception cref="NotFoundException">No such model.</exception>
    [Alias("SetReview")]
    Task<ModelSnapshot> SetReviewAsync(
        ReviewRules rules,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>Proposes a version for the alias <c>champion</c>. One that waits or is approved already stays so.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    [Alias("Propose")]
    Task<ModelSnapshot> ProposeAsync(
        int version,
        string reason,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>Approves a proposed version or declines it. The alias doesn't move by this.</summary>
    /// <exception cref="NotFoundException">The version was not proposed.</exception>
    /// <exception cref="ConflictException">It is not for the caller to decide, or was decided otherwise.</exception>
    [Alias("Decide")]
    Task<ModelSnapshot> DecideAsync(
        int version,
        bool isApproved,
        string reason,
        string by,
        CancellationToken cancellationToken
    );
}
