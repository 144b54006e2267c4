namespace OrleansMl.Services.Deletion;

/// <summary>A grain that stores something about a resource.</summary>
[Alias("oml.IPurgeableGrain")]
internal interface IPurgeableGrain : IGrainWithStringKey
{
    /// <summary>Removes what the grain stores about a trashed version, or about the resource itself if the version is null. Idempotent.</summary>
    [Alias("Purge")]
    Task PurgeAsync(int? version, CancellationToken cancellationToken);
}
