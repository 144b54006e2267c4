namespace OrleansMl.Contracts.Federated;

/// <summary>A job's ONNX training graph, and what a device needs to run it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceGraph")]
public sealed record DeviceGraph
{
    /// <summary>The <see cref="DeviceManifest"/>, as JSON.</summary>
    [Id(0)]
    public required DeviceFile Manifest { get; init; }

    /// <summary>The total size of the manifest and its files, which a device downloads once.</summary>
    [Id(1)]
    public required long DownloadBytes { get; init; }

    /// <summary>The estimated peak memory of training with the job's batch size.</summary>
    [Id(2)]
    public required long MemoryBytes { get; init; }

    /// <summary>The highest ONNX operator set version that the graphs use.</summary>
    [Id(3)]
    public required int Opset { get; init; }

    /// <summary>The operators that the graphs use, such as <c>Add</c> or <c>ai.onnx.ml.LabelEncoder</c>.</summary>
    [Id(4)]
    public required IReadOnlyList<string> Operators { get; init; }

    /// <summary>Whether only devices with the <c>graph</c> capability get tasks. If false, a device may train the weights with its own code.</summary>
    [Id(5)]
    public bool Required { get; init; }
}
