using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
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
    /// <summary>The reference of a row of a training table that was too young to be learned. No alias can be spelled like this.</summary>
    public const string OfYoungRow = "(young row)";

    /// <summary>The reference of any other row of a training table that awaits its outcome.</summary>
    public const string OfOpenRow = "(open row)";

    /// <summary>Whether a caller got the prediction. Only those count in quality metrics.</summary>
    public bool IsServed => Reference is not (OfYoungRow or OfOpenRow);

    /// <summary>The row as it was served, as a JSON object; null unless the model has continuous training.</summary>
    public string? Inputs { get; init; }

    /// <summary>The value by which the application reports the row's outcome, or null.</summary>
    public string? Key { get; init; }

    /// <summary>The traffic experiment that chose the version; 0 if none did.</summary>
    public long Experiment => PredictionId.TryParse(Id, null, out var id) ? id.Experiment : 0;

    /// <summary>The step of the canary that chose the version; null if none did.</summary>
    public int? CanaryStep =>
        PredictionId.TryParse(Id, null, out var id) ? CanarySteps.Find(id) : null;

    /// <summary>The series and origin of a forecast, which several requests can share; null for other rows.</summary>
    public string? ForecastUnit =>
        Value.Step is null || Value.Unit is null
            ? null
            : FormattableString.Invariant($"{Version}/{Experiment}/{Value.Unit}");

    /// <summary>Returns whether another request got the same forecast of the same value.</summary>
    public bool Repeats(LoggedPrediction other) =>
        Id != other.Id && Value.Step == other.Value.Step && Value.Number == other.Value.Number;
}
