namespace OrleansMl.Core.Datasets.Splitting;

/// <summary>Keeps the statistics of a dataset's held-out shards between appends. Implemented by OrleansMl.Services.</summary>
public interface IStatisticsCache
{
    Task<ICachedStatistics> OpenAsync(string dataset, CancellationToken cancellationToken);
}
