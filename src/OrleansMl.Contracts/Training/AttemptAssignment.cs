using System.ComponentModel;

namespace OrleansMl.Contracts.Training;

/// <summary>The information that a compute slot needs to execute one attempt of a training run.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AttemptAssignment")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AttemptAssignment
{
    /// <summary>The run.</summary>
    [Id(0)]
    public required TrainingRunId Run { get; init; }

    /// <summary>The attempt's number, which serves as a fencing token: the run rejects reports from earlier attempts.</summary>
    [Id(1)]
    public required int Attempt { get; init; }

    /// <summary>The run's spec.</summary>
    [Id(2)]
    public required TrainingRunSpec Spec { get; init; }

    /// <summary>The dataset version to train on.</summary>
    [Id(3)]
    public required Datasets.DatasetManifest Dataset { get; init; }

    /// <summary>The dataset version of <see cref="TrainingRunSpec.OpenRows"/>, or null.</summary>
    [Id(6)]
    public Datasets.DatasetManifest? OpenRows { get; init; }

    /// <summary>The checkpoint to resume from.</summary>
    [Id(4)]
    public CheckpointReference? ResumeFrom { get; init; }

    /// <summary>The training time, in seconds, that earlier attempts spent to reach the checkpoint.</summary>
    [Id(5)]
    public double TrainingSecondsBefore { get; init; }
}
