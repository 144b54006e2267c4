using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Training;

/// <summary>The progress of a training run.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingProgress")]
public sealed record TrainingProgress
{
    /// <summary>The number of optimizer steps completed so far.</summary>
    [Id(0)]
    public required long Step { get; init; }

    /// <summary>The number of steps that the spec requests; early stopping may end the run sooner.</summary>
    [Id(1)]
    public required long TotalSteps { get; init; }

    /// <summary>The current epoch, from 1.</summary>
    [Id(2)]
    public required int Epoch { get; init; }

    /// <summary>The number of epochs requested.</summary>
    [Id(3)]
    public required int Epochs { get; init; }

    /// <summary>Training examples per second in this attempt, excluding evaluation and checkpointing.</summary>
    [Id(4)]
    public double ExamplesPerSecond { get; init; }

    /// <summary>What the run is doing before its first step, such as <c>embedding 'image': 640 of 2,000 rows</c>; otherwise null.</summary>
    [Id(5)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Preparation { get; init; }

    /// <summary>The number of the dataset's rows that the current <see cref="Preparation"/> has passed; null if there is none.</summary>
    [Id(6)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? PreparedRows { get; init; }
}
