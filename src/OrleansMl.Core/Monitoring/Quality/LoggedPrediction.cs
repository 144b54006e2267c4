using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>A prediction row awaiting ground truth.</summary>
/// <param name="Id">The prediction's id, as its caller got it.</param>
/// <param name="Row">The row, from 0.</param>
/// <param name="Version">The version that predicted.</param>
/// <param name="Reference">The reference that the caller used: an alias, a number, <c>latest</c> or none.</param>
public sealed record LoggedPrediction(
    string Id,
    int Row,
    int Version,
    string Reference,
    DateTimeOffset At,
    PredictedValue Value
)
{
    /// <summary>The traffic experiment that chose the version; 0 if none did.</summary>
    public long Experiment => PredictionId.TryParse(Id, null, out var id) ? id.Experiment : 0;
}
