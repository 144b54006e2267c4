using OrleansMl.Contracts.Training;

namespace OrleansMl.Services.Training.Online;

/// <summary>The spec with which an online run continues from a version, or the reason why it cannot.</summary>
internal sealed record ContinuationPlan(TrainingRunSpec? Spec, string? Obstacle)
{
    /// <summary>The columns that the version reads from an event.</summary>
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>The columns that the run does not read yet.</summary>
    public IReadOnlyList<string> NewColumns { get; init; } = [];

    /// <summary>The columns that may be missing.</summary>
    public IReadOnlyList<string> NullableColumns { get; init; } = [];
}
