namespace OrleansMl.Services.Datasets;

/// <summary>Stores the secret key of a project's pseudonyms. Keyed by project, and called only by silos.</summary>
[Alias("oml.IPseudonymKeyGrain")]
internal interface IPseudonymKeyGrain : IGrainWithStringKey
{
    /// <summary>Returns the key. The first call creates it, and it is durable when that call returns.</summary>
    [Alias("Get")]
    Task<byte[]> GetAsync(CancellationToken cancellationToken);
}
