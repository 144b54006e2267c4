using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Search;

/// <summary>One hyperparameter configuration evaluated by a search.</summary>
public sealed record SearchTrial
{
    /// <summary>The trial's number. Trials are numbered from 1, in the order in which the search sampled them.</summary>
    public required int Number { get; init; }

    /// <summary>The search space that the trial was sampled from.</summary>
    public required string Space { get; init; }

    /// <summary>The sampled hyperparameter values, by configuration key. Each hyperparameter value is written as YAML.</summary>
    public required IReadOnlyDictionary<string, string> Values { get; init; }

    /// <summary>The number of folds evaluated so far.</summary>
    public int Folds { get; init; }

    /// <summary>Whether the trial ran to completion.</summary>
    public bool IsDone { get; init; }

    /// <summary>Whether the trial was stopped early (pruned) because other trials scored better.</summary>
    [JsonPropertyName("isLeft")]
    public bool IsPruned { get; init; }

    /// <summary>Whether the search ran out of time and stopped the trial after only some of its cross-validation folds.</summary>
    public bool IsStoppedAtDeadline { get; init; }

    /// <summary>The reason why the trial failed.</summary>
    public string? Error { get; init; }

    /// <summary>The trial's scores, averaged over the folds.</summary>
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        new Dictionary<string, double>();

    /// <summary>
    /// The value of the search's primary metric on each fold. Empty if that metric depends on a tuned decision threshold, or if
    /// the scores were not recorded.
    /// </summary>
    public IReadOnlyList<double> FoldScores { get; init; } = [];

    /// <summary>The standard deviation of each score across the cross-validation folds.</summary>
    public IReadOnlyDictionary<string, double> Spread { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The scores of a baseline that predicts a constant, computed on the same rows as the trial's scores.</summary>
    public IReadOnlyDictionary<string, double> Baseline { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The trial's duration in seconds.</summary>
    public double Seconds { get; init; }

    /// <summary>
    /// The number of trees or epochs that early stopping chose, averaged over the folds. The value is 0 if the trial did not use early
    /// stopping. It is also 0 for a tree model with several outputs.
    /// </summary>
    [JsonPropertyName("length")]
    public double BestIteration { get; init; }

    /// <summary>The trial's held-out predictions for all rows.</summary>
    public ArtifactId? HeldOut { get; init; }

    /// <summary>The checkpoint from which the trial resumes.</summary>
    public ArtifactId? Checkpoint { get; init; }

    /// <summary>Whether the trial has completed, been pruned, been stopped or failed.</summary>
    [JsonIgnore]
    public bool IsEnded => IsDone || IsPruned || IsStoppedAtDeadline || Error is not null;
}
