using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Search;

/// <summary>What came of a trial up to a rung.</summary>
public sealed record TrialResult
{
    /// <summary>The scores of the parts that were answered; null: none yet.</summary>
    public Evaluation? Evaluation { get; init; }

    /// <summary>Trees or epochs that were enough; 0: the configuration said how many.</summary>
    public double Length { get; init; }

    /// <summary>The metrics of each fold scored so far. A running trial's checkpoint has them too.</summary>
    public IReadOnlyList<IReadOnlyDictionary<string, double>> FoldScores { get; init; } = [];

    /// <summary>Whether the trial stopped before its last fold because its rival clearly led.</summary>
    public bool IsPruned { get; init; }

    /// <summary>How many models a training run on this table could fit at a time on the trial's silo; 0 if unknown.</summary>
    public int ParallelFits { get; init; }

    /// <summary>Seconds that it took.</summary>
    public double Seconds { get; init; }

    /// <summary>Where the next rung goes on from; null: this was the last.</summary>
    public ArtifactId? Checkpoint { get; init; }

    /// <summary>Answers to all rows, after the last rung.</summary>
    public ArtifactId? HeldOut { get; init; }

    /// <summary>What a call of one row takes at most, 99 times of 100, in milliseconds; 0: not measured.</summary>
    public double LatencyMilliseconds { get; init; }

    /// <summary>The model file's size; 0: not measured.</summary>
    public long Bytes { get; init; }
}
