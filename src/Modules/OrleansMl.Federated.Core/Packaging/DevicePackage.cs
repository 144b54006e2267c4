using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>The files that a job's devices train with, and those from which its rounds become model versions.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DevicePackage")]
public sealed record DevicePackage
{
    /// <summary>The <see cref="DeviceManifest"/>.</summary>
    [Id(0)]
    public required DeviceFile Manifest { get; init; }

    /// <summary>The manifest and the files that it names.</summary>
    [Id(1)]
    public required IReadOnlyList<DeviceFile> Files { get; init; }

    /// <summary>The initial values of the manifest's parameters and statistics.</summary>
    [Id(2)]
    public required ArtifactId Weights { get; init; }

    /// <summary>The served model with its plan, before any adapters are merged.</summary>
    [Id(3)]
    public required ArtifactId Onnx { get; init; }

    /// <summary>The initial values of all tensors in a version's weights file, including those that the job freezes.</summary>
    [Id(4)]
    public required ArtifactId AllWeights { get; init; }

    /// <summary>The signature of the job's versions.</summary>
    [Id(5)]
    public required ModelSignature Signature { get; init; }

    /// <summary>Whether the job declared outputs or new inputs, so that the start version's training configuration does not describe them.</summary>
    [Id(6)]
    public bool HasNewOutputs { get; init; }

    /// <summary>The sentences that say what is trained.</summary>
    [Id(7)]
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The graphs' version of the standard operator set.</summary>
    [Id(8)]
    public required int Opset { get; init; }

    /// <summary>The operators that the graphs use.</summary>
    [Id(9)]
    public required IReadOnlyList<string> Operators { get; init; }

    /// <summary>The part of a device's estimated peak memory that does not depend on the batch size.</summary>
    [Id(10)]
    public required long FixedBytes { get; init; }

    /// <summary>The estimated memory for each example of a batch.</summary>
    [Id(11)]
    public required long BytesPerExample { get; init; }

    /// <summary>The running means of batch normalization in <see cref="Weights"/>.</summary>
    [Id(12)]
    public IReadOnlyList<string> Means { get; init; } = [];

    /// <summary>The running variances of batch normalization in <see cref="Weights"/>.</summary>
    [Id(13)]
    public IReadOnlyList<string> Variances { get; init; } = [];

    /// <summary>Returns the artifacts that a job must keep.</summary>
    public IReadOnlyList<ArtifactId> Artifacts() =>
        [.. Files.Select(file => file.Sha256).Union([Weights, Onnx, AllWeights])];

    /// <summary>Describes the package to devices that train with a batch size.</summary>
    public DeviceGraph ToGraph(int batch) =>
        new()
        {
            Manifest = Manifest,
            DownloadBytes = Files.Sum(file => file.Bytes),
            MemoryBytes = FixedBytes + (BytesPerExample * batch),
            Opset = Opset,
            Operators = Operators,
        };
}
