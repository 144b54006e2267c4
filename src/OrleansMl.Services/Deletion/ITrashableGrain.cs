using OrleansMl.Contracts;

namespace OrleansMl.Services.Deletion;

/// <summary>The grain of a resource. It purges only what it has moved to the trash, and every call is idempotent.</summary>
[Alias("oml.ITrashableGrain")]
internal interface ITrashableGrain : IPurgeableGrain
{
    /// <summary>Hides the resource or one of its versions, but keeps its state and files.</summary>
    /// <exception cref="ConflictException">It came into use after the deletion was planned.</exception>
    [Alias("Trash")]
    Task TrashAsync(int? version, bool force, string by, CancellationToken cancellationToken);

    /// <summary>Makes the resource or version visible again.</summary>
    [Alias("Restore")]
    Task RestoreAsync(int? version, string by, CancellationToken cancellationToken);
}
