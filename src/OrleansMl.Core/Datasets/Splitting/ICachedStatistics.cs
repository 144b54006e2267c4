using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Splitting;

/// <summary>The entries of one dataset in an <see cref="IStatisticsCache"/>.</summary>
public interface ICachedStatistics
{
    /// <summary>Returns the statistics that are stored under a key, or computes and stores them.</summary>
    Task<IReadOnlyList<SplitStatistics>> GetOrAddAsync(
        string key,
        Func<Task<IReadOnlyList<SplitStatistics>>> compute,
        CancellationToken cancellationToken
    );

    /// <summary>Drops all entries but these.</summary>
    Task KeepOnlyAsync(IEnumerable<string> keys, CancellationToken cancellationToken);
}
