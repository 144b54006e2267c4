using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Engines.Torch.Distributed;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>What a checkpoint says in its metadata.</summary>
internal sealed record CheckpointHeader
{
    /// <summary>The layout's version that is written; others are refused.</summary>
    public const int CurrentFormat = 1;

    /// <summary>The layout's version.</summary>
    public required int Format { get; init; }

    /// <summary>SHA-256 of the configuration and the dataset's identity.</summary>
    public required string Fingerprint { get; init; }

    /// <summary>
    /// Steps done. With the seed it is the position in the data and the random state too: order, augmentation and dropout
    /// are drawn anew for every epoch or step.
    /// </summary>
    public required long Step { get; init; }

    /// <summary>The run's seed.</summary>
    public required long Seed { get; init; }

    /// <summary>Sums since the last step metrics.</summary>
    public required StepSums Interval { get; init; }

    /// <summary>Sums since the epoch began.</summary>
    public required StepSums Epoch { get; init; }

    /// <summary>Of a model that learns from events: where the next ones begin.</summary>
    public string? Position { get; init; }

    /// <summary>Events before that.</summary>
    public long Events { get; init; }

    /// <summary>Events that the topic had deleted before the model came to them.</summary>
    public long Gone { get; init; }

    /// <summary>Values of events that could not be read.</summary>
    public long Unread { get; init; }

    /// <summary>The first of those, for people.</summary>
    public string? FirstUnread { get; init; }

    /// <summary>The number of events in which an input was absent or null, by column.</summary>
    public IReadOnlyDictionary<string, long>? Absent { get; init; }

    /// <summary>The baseline of each output of a model that learns from events.</summary>
    public IReadOnlyList<BaselineSums>? Baselines { get; init; }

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
