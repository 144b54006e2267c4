using System.ComponentModel;
using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Search;

/// <summary>One hyperparameter configuration evaluated by a search.</summary>
public sealed record SearchTrial
{
    /// <summary>The trial's number, from 1, in sampling order.</summary>
    public required int Number { get; init; }

    /// <summary>The search space that the trial was sampled from.</summary>
    public required string Space { get; init; }

    /// <summary>The sampled hyperparameter values as YAML, by key.</summary>
    public required IReadOnlyDictionary<string, string> Values { get; init; }

    /// <summary>The number of folds evaluated so far.</summary>
    public int Folds { get; init; }

    /// <summary>Whether the trial ran to completion.</summary>
    public bool IsDone { get; init; }

    /// <summary>Whether the trial was stopped early (pruned) because other trials scored better.</summary>
    [JsonIgnore]
    public bool IsPruned
    {
        get => IsLeft;
        init => IsLeft = value;
    }

    /// <summary>Whether the trial was stopped early (pruned) because other trials scored better.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool IsLeft { get; init; }

    /// <summary>Whether the time budget ended the trial after some of its folds.</summary>
    public bool IsStoppedAtDeadline { get; init; }

    /// <summary>The reason why the trial failed.</summary>
    public string? Error { get; init; }

    /// <summary>The trial's scores, averaged over the folds.</summary>
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The value of the search's primary metric on each fold. Empty if the primary metric depends on a tuned decision threshold, or if release 0.2.0 ran the trial.</summary>
    public IReadOnlyList<double> FoldScores { get; init; } = [];

    /// <summary>The spread of the scores across folds.</summary>
    public IReadOnlyDictionary<string, double> Spread { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The scores of a baseline that predicts a constant, on the same rows.</summary>
    public IReadOnlyDictionary<string, double> Baseline { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The trial's duration in seconds.</summary>
    public double Seconds { get; init; }

    /// <summary>The number of trees or epochs that early stopping chose, averaged over the folds. The value is 0 without early stopping, and for tree models with several outputs.</summary>
    [JsonIgnore]
    public double BestIteration
    {
        get => Length;
        init => Length = value;
    }

    /// <summary>The number of trees or epochs that early stopping chose, averaged over the folds. The value is 0 without early stopping, and for tree models with several outputs.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public double Length { get; init; }

    /// <summary>The trial's held-out predictions for all rows.</summary>
    public ArtifactId? HeldOut { get; init; }

    /// <summary>The checkpoint from which the trial resumes.</summary>
    public ArtifactId? Checkpoint { get; init; }

    /// <summary>Whether the trial has completed, been pruned, been stopped or failed.</summary>
    [JsonIgnore]
    public bool IsEnded => IsDone || IsPruned || IsStoppedAtDeadline || Error is not null;
}
