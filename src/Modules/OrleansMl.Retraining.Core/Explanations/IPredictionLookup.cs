using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Retraining.Core.Explanations;

/// <summary>Reads one stored prediction with its inputs, whether or not it has an outcome or was collected.</summary>
public interface IPredictionLookup
{
    /// <returns>Null if it is not stored.</returns>
    Task<LoggedPrediction?> FindAsync(
        string model,
        string id,
        int row,
        CancellationToken cancellationToken
    );

    /// <returns>Null if no stored prediction has the key.</returns>
    Task<LoggedPrediction?> FindLatestAsync(
        string model,
        string key,
        CancellationToken cancellationToken
    );
}
