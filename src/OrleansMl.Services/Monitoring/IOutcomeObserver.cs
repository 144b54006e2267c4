using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Services.Monitoring;

/// <summary>Learns of the predictions and outcomes of models with continuous training. Implementations are thread-safe.</summary>
internal interface IOutcomeObserver
{
    /// <summary>Notes that a model has new outcomes.</summary>
    void Note(string model, RetrainingPolicy policy);

    /// <summary>Notes stored predictions.</summary>
    void NotePredictions(string model, RetrainingPolicy policy, int version, int rows);

    /// <summary>Acts on what was noted. It is called periodically.</summary>
    Task NotifyAsync(CancellationToken cancellationToken);
}
