using OrleansMl.Contracts;

namespace OrleansMl.Client.Typed.Tasks;

/// <summary>Finds rows that are unlike the training rows. Thread-safe; share one instance.</summary>
/// <typeparam name="TRow">Your class.</typeparam>
public interface IAnomalyDetector<in TRow>
{
    /// <summary>Scores one row.</summary>
    /// <exception cref="InvalidInputException">The class or a value does not match the model.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    Task<AnomalyPrediction> DetectAsync(TRow row, CancellationToken cancellationToken = default);

    /// <summary>Scores several rows in one request, and returns the results in the same order.</summary>
    /// <inheritdoc cref="DetectAsync"/>
    Task<IReadOnlyList<AnomalyPrediction>> DetectManyAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken = default
    );

    /// <summary>Reports to quality monitoring whether a row really was an anomaly.</summary>
    /// <returns>False, with a logged warning, if the report came too late or the prediction was not stored.</returns>
    Task<bool> ReportOutcomeAsync(
        string? predictionId,
        bool isAnomaly,
        CancellationToken cancellationToken = default
    );
}
