namespace OrleansMl.Services.Datasets.Sources;

/// <summary>Keyed by dataset, and called only by silos.</summary>
[Alias("oml.IDatasetSyncGrain")]
internal interface IDatasetSyncGrain : IGrainWithStringKey
{
    /// <summary>Completes a pending commit, then reads everything in one turn.</summary>
    [Alias("GetSyncStart")]
    Task<SyncStart> GetSyncStartAsync(string commandId, CancellationToken cancellationToken);
}
