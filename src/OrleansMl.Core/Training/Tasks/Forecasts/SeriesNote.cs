namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>A caveat about a served history.</summary>
/// <param name="Key">The series; null for all.</param>
/// <param name="Text">Complete sentences, which do not name the series.</param>
public sealed record SeriesNote(string? Key, string Text)
{
    /// <summary>Whether only the caller of the import is told, because the forecast is as good as ever.</summary>
    public bool IsRoutine { get; init; }

    /// <summary>Whether only a request for the next steps is told. A row names its time, and has its own note if that is too far ahead.</summary>
    public bool IsForNextSteps { get; init; }
}
