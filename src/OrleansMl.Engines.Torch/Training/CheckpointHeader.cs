using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Engines.Torch.Distributed;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>A checkpoint's metadata.</summary>
internal sealed record CheckpointHeader
{
    /// <summary>The current format version. Others are rejected.</summary>
    public const int CurrentFormat = 1;

    public required int Format { get; init; }

    /// <summary>SHA-256 of the configuration and the dataset's identity.</summary>
    public required string Fingerprint { get; init; }

    /// <summary>
    /// The steps completed. With the seed, this also determines the data position and random state, since order, augmentation and dropout are
    /// reseeded per epoch or step.
    /// </summary>
    public required long Step { get; init; }

    /// <summary>The run's seed.</summary>
    public required long Seed { get; init; }

    /// <summary>Sums since the last step metrics.</summary>
    public required StepSums Interval { get; init; }

    /// <summary>Sums since the epoch began.</summary>
    public required StepSums Epoch { get; init; }

    /// <summary>Online learning: the topic position of the next event.</summary>
    public string? Position { get; init; }

    /// <summary>The number of events consumed.</summary>
    public long Events { get; init; }

    /// <summary>The number of events that the topic deleted before they were read.</summary>
    public long Gone { get; init; }

    /// <summary>The number of unreadable event values.</summary>
    public long Unread { get; init; }

    /// <summary>A description of the first unreadable value.</summary>
    public string? FirstUnread { get; init; }

    /// <summary>The number of events in which an input was absent or null, by column.</summary>
    public IReadOnlyDictionary<string, long>? Absent { get; init; }

    /// <summary>The outliers and unknown values in events, by column.</summary>
    public Dictionary<string, EventFindings>? Findings { get; init; }

    /// <summary>The baseline of each output of a model that learns from events.</summary>
    public IReadOnlyList<BaselineSums>? Baselines { get; init; }

    /// <summary>An online run's gain over its published weights; null if the checkpoint has no such weights.</summary>
    public GainSums? Gains { get; init; }

    /// <summary>The rows of the shuffle buffer, on which the order of streamed rows depends; 0 if the rows were in memory.</summary>
    public int BufferRows { get; init; }

    /// <summary>Early stopping's best value.</summary>
    public double? Best { get; init; }

    /// <summary>Epochs since the best.</summary>
    public int EpochsWithout { get; init; }

    /// <summary>The measurements of the diagnostics so far.</summary>
    public TrainingHistory? History { get; init; }

    /// <summary>The rounds that the workers of a distributed run have missed so far.</summary>
    public RoundParticipation? Participation { get; init; }
}
