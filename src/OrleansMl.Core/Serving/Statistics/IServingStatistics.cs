using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving.Statistics;

/// <summary>Serving statistics per model version, aggregated over all serving silos. Thread-safe.</summary>
public interface IServingStatistics
{
    /// <summary>Returns a version's totals; zeros if it was never called.</summary>
    Task<VersionStatistics> GetAsync(ModelVersionId version, CancellationToken cancellationToken);

    /// <summary>Lists the sorted totals of all versions that were called, optionally for one model.</summary>
    Task<IReadOnlyList<VersionStatistics>> ListAsync(
        string? model,
        CancellationToken cancellationToken
    );
}
