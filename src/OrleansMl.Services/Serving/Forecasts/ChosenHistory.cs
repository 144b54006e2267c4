using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Services.Serving.Forecasts;

/// <summary>The history that a forecast reads.</summary>
/// <param name="Source">The dataset version that it was read from.</param>
internal sealed record ChosenHistory(HistoryCandidate Source, SeriesTable Table)
{
    /// <summary>The training data, if the choice depended on it.</summary>
    public HistoryCandidate? Trained { get; init; }

    /// <summary>The unblocked versions among which it was chosen; null if only the source was considered.</summary>
    public IReadOnlyList<int>? Versions { get; init; }
}
