namespace OrleansMl.Services.Deletion;

/// <summary>What purging needs from a model's grain.</summary>
[Alias("oml.ITrashableModelGrain")]
internal interface ITrashableModelGrain : ITrashableGrain
{
    /// <summary>Checks whether the model has no versions, not even in the trash.</summary>
    [Alias("IsEmpty")]
    Task<bool> IsEmptyAsync(CancellationToken cancellationToken);

    /// <summary>Forgets the registrations of a purged run, which a new run with the same ID would otherwise replay.</summary>
    [Alias("ForgetRun")]
    Task ForgetRunAsync(string run, CancellationToken cancellationToken);
}
