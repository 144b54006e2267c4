namespace OrleansMl.Services.Erasure;

/// <summary>Clears the caches of the silo that the key names.</summary>
[Alias("oml.ISiloCachesGrain")]
internal interface ISiloCachesGrain : IGrainWithStringKey
{
    /// <summary>Deletes the cached embeddings, whose keys do not show their rows, and forgets the drift references.</summary>
    [Alias("Clear")]
    [ResponseTimeout("00:10:00")]
    Task ClearAsync(CancellationToken cancellationToken);
}
