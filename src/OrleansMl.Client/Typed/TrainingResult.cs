using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Client.Typed;

/// <summary>What a training did.</summary>
public sealed record TrainingResult
{
    /// <summary>The run, with its version and its metrics. If the rows and options are unchanged, it is the earlier run.</summary>
    public required TrainingRunSnapshot Run { get; init; }

    /// <summary>Whether the run's version went live.</summary>
    public required TrainingOutcome Outcome { get; init; }

    /// <summary>The outcome in words, with the scores that decided it.</summary>
    public required string Reason { get; init; }

    /// <summary>The version that served the class when the training returned. Null if no approved version fits it, so that predictions fail.</summary>
    public int? ServedVersion { get; init; }

    /// <summary>How the promotion affected the model's dependents.</summary>
    public IReadOnlyList<ChangeEffect> Effects { get; init; } = [];

    /// <summary>The warnings and notes of the import, the run and the promotion, such as the properties that were left out. They are also logged.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The warnings among <see cref="Notes"/>.</summary>
    internal IReadOnlyList<string> Warnings { get; init; } = [];
}
