using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Search;

/// <summary>A trial's result at a rung.</summary>
public sealed record TrialResult
{
    /// <summary>The scores of the completed folds, or null if there are none yet.</summary>
    public Evaluation? Evaluation { get; init; }

    /// <summary>The best number of trees or epochs, or 0 if the configuration fixed it.</summary>
    public double Length { get; init; }

    /// <summary>The metrics of each fold scored so far. A running trial's checkpoint has them too.</summary>
    public IReadOnlyList<IReadOnlyDictionary<string, double>> FoldScores { get; init; } = [];

    /// <summary>Whether the trial stopped before its last fold because its rival clearly led.</summary>
    public bool IsPruned { get; init; }

    /// <summary>How many models a training run on this table could fit at a time on the trial's silo; 0 if unknown.</summary>
    public int ParallelFits { get; init; }

    /// <summary>The elapsed time.</summary>
    public double Seconds { get; init; }

    /// <summary>The checkpoint for the next rung, or null after the last.</summary>
    public ArtifactId? Checkpoint { get; init; }

    /// <summary>Out-of-fold predictions for all rows, available after the last rung.</summary>
    public ArtifactId? HeldOut { get; init; }

    /// <summary>The p99 latency of a single-row call in milliseconds, or 0 if not measured.</summary>
    public double LatencyMilliseconds { get; init; }

    /// <summary>The model file's size; 0: not measured.</summary>
    public long Bytes { get; init; }
}
