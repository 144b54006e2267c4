namespace OrleansMl.Core.Datasets.Splitting;

/// <summary>Keeps the statistics of a dataset's held-out shards between appends. Implemented by OrleansMl.Services.</summary>
public interface IStatisticsCache
{
    /// <summary>Returns a dataset's entries; null if nothing may be cached now.</summary>
    Task<ICachedStatistics?> OpenAsync(string dataset, CancellationToken cancellationToken);
}
