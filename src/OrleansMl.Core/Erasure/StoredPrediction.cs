namespace OrleansMl.Core.Erasure;

/// <summary>A row of a prediction that is stored for its outcome.</summary>
/// <param name="Inputs">The row as it was served, as a JSON object; null unless the model has continuous training.</param>
/// <param name="IsClaimed">Whether a cycle is copying it into a dataset.</param>
public sealed record StoredPrediction(
    string Id,
    long Row,
    DateTimeOffset At,
    string? Inputs,
    bool IsClaimed
);
