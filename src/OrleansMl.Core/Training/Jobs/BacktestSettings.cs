using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Core.Training.Jobs;

/// <summary>How a <see cref="BacktestJob"/> replays its table.</summary>
public sealed record BacktestSettings
{
    /// <summary>The date column with the time of each row's prediction.</summary>
    public required string Time { get; init; }

    /// <summary>The date column with the time at which each label became known, and no value if it never did.</summary>
    public string? KnownAt { get; init; }

    /// <summary>How long after its prediction each label is known, without <see cref="KnownAt"/>; null for at once.</summary>
    public TimeSpan? Delay { get; init; }

    /// <summary>The column with the predictions of the application's rule, or null.</summary>
    public string? Rule { get; init; }

    /// <summary>The time of the first training; null for the time by which a third of the rows were predicted.</summary>
    public DateTimeOffset? Start { get; init; }

    /// <summary>The length of the reported periods; null for <see cref="Every"/>, or else for a round length that gives at most 30.</summary>
    public TimeSpan? Period { get; init; }

    /// <summary>The time between cycles, counted from the start; null to start them as a live model does.</summary>
    public TimeSpan? Every { get; init; }

    public RetrainingPolicy Policy
    {
        get => field ?? new();
        init;
    }

    /// <summary>Whether to leave out the comparison with trainings from scratch, which can take longer than the cycles.</summary>
    public bool SkipsRetraining { get; init; }
}
