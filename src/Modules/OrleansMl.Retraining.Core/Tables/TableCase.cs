using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Retraining.Core.Tables;

/// <summary>A row of a table that awaits its outcome or its maturity as a stored prediction.</summary>
/// <param name="At">The time of that prediction.</param>
/// <param name="Reference"><see cref="LoggedPrediction.OfYoungRow"/> or <see cref="LoggedPrediction.OfOpenRow"/>.</param>
/// <param name="KnownAt">When the row's label arrived, on the clock of <paramref name="At"/>; null if that is unknown.</param>
public sealed record TableCase(
    TableRow Row,
    DateTimeOffset At,
    string Reference,
    DateTimeOffset? KnownAt = null
);
