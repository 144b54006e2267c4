using System.ComponentModel;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Training;

/// <summary>The model that a training attempt produced. The model's files must be in the artifact store before the result is reported.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AttemptResult")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AttemptResult
{
    /// <summary>The attempt's number, which serves as a fencing token: the run rejects reports from earlier attempts.</summary>
    [Id(0)]
    public required int Attempt { get; init; }

    /// <summary>The ONNX file, including preprocessing.</summary>
    [Id(1)]
    public required Artifacts.ArtifactId Onnx { get; init; }

    /// <summary>The model's weights, in safetensors format.</summary>
    [Id(2)]
    public required Artifacts.ArtifactId Weights { get; init; }

    /// <summary>The model's inputs and outputs.</summary>
    [Id(3)]
    public required Models.ModelSignature Signature { get; init; }

    /// <summary>The model's scores on every split that has rows.</summary>
    [Id(4)]
    public required IReadOnlyList<Evaluation> Evaluations { get; init; }

    /// <summary>The progress at the end of training.</summary>
    [Id(5)]
    public required TrainingProgress Progress { get; init; }

    /// <summary>The seconds of training across all attempts that led to this result.</summary>
    [Id(6)]
    public double TrainingSeconds { get; init; }

    /// <summary>Sample inputs and the trained model's outputs for them, used to verify the exported ONNX file.</summary>
    [Id(7)]
    public Artifacts.ArtifactId? Golden { get; init; }

    /// <summary>Notes about the training, one sentence each.</summary>
    [Id(8)]
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The findings of the leakage and sanity checks; null if they did not run.</summary>
    [Id(9)]
    public IReadOnlyList<TrainingWarning>? Warnings { get; init; }

    /// <summary>The fit that was evaluated before the model was refitted on the evaluated rows; null if there was no refit.</summary>
    [Id(220)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Models.JudgedFit? Judged { get; init; }
}
