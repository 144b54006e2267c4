using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Core.Tables;

namespace OrleansMl.Federated.Submission;

/// <summary>A job's prepared initial model, whose artifacts are in the store. The same initial version yields the same hashes.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PreparedModel")]
internal sealed record PreparedModel
{
    // The SDKs run a full batch in parts of at most this many examples.
    private const int FullBatchPart = 33;

    /// <summary>The source version, or null if the job starts from its features.</summary>
    [Id(0)]
    public ModelVersionId? Start { get; init; }

    /// <summary>The shared weights that the first round begins with, safetensors of 32-bit floats. Each later round's file has the same size.</summary>
    [Id(1)]
    public required ArtifactId Base { get; init; }

    /// <summary>The size of <see cref="Base"/>.</summary>
    [Id(2)]
    public required long BaseBytes { get; init; }

    /// <summary>The shared tensors: names, shapes, order; JSON.</summary>
    [Id(3)]
    public required ArtifactId Layout { get; init; }

    /// <summary>The layout as sent to devices, including the architecture for dense networks.</summary>
    [Id(4)]
    public required DevicePlanModel Model { get; init; }

    /// <summary>The total number of elements in the shared tensors.</summary>
    [Id(5)]
    public required long Elements { get; init; }

    /// <summary>The training graph and its files, or null if the job has none.</summary>
    [Id(6)]
    public DevicePackage? Package { get; init; }

    /// <summary>Whether the shared tensors are defined by <see cref="Package"/>, and are not simply those of the start version.</summary>
    [Id(7)]
    public bool RequiresGraph { get; init; }

    /// <summary>The running statistics among the shared tensors, or null if there are none.</summary>
    [Id(8)]
    public BatchNormStatistics? Statistics { get; init; }

    /// <summary>The notes for the job's operator, if any.</summary>
    [Id(9)]
    public IReadOnlyList<string>? Notes { get; init; }

    /// <summary>How devices score the model, or null if they do not.</summary>
    [Id(10)]
    public DeviceScoring? Scoring { get; init; }

    /// <summary>What the job's features add to its start version, or null if it does not have both.</summary>
    [Id(11)]
    public AddedFeatures? Added { get; init; }

    /// <summary>What the start version has learned, or null if only the job's examples count.</summary>
    [Id(12)]
    public NewtonPrior? Prior { get; init; }

    /// <summary>The weights of the latest evaluation without the new inputs, or null.</summary>
    [Id(13)]
    public ArtifactId? WithoutNew { get; init; }

    /// <summary>Returns the package whose model file gets the trained weights, or null if the start version's own file does.</summary>
    public DevicePackage? Template() => RequiresGraph ? Package : null;

    /// <summary>Returns the manifest, the files that it names, and the other weights that an evaluation scores.</summary>
    public IEnumerable<ArtifactId> DeviceFiles() =>
        [.. Package?.Files.Select(static file => file.Sha256) ?? [], .. ComparedFiles()];

    /// <summary>Returns all of the package's artifacts.</summary>
    public IReadOnlyList<ArtifactId> PackageFiles() =>
        [.. (Package?.Artifacts() ?? []).Union(ComparedFiles())];

    /// <summary>Describes the model to devices. The memory that they need depends on the batch size, which can change between rounds.</summary>
    public DevicePlanModel Describe(LocalWork work)
    {
        if (Package is null)
            return Model;

        var graph = Package.ToGraph(work.Batch > 0 ? work.Batch : FullBatchPart);
        return Model with { Graph = graph with { Required = RequiresGraph } };
    }

    /// <summary>Returns the weights that evaluations score in addition to the job's.</summary>
    public IReadOnlyList<ArtifactId> ComparedFiles() =>
        [
            .. Scoring?.Compared is { } compared ? [compared.Sha256] : (ArtifactId[])[],
            .. WithoutNew is { } own ? [own, Package!.Weights] : (ArtifactId[])[],
        ];

    /// <summary>Returns the scoring without the new inputs. It compares with the start, because a later champion may have them too.</summary>
    public DeviceScoring ScoreWithoutNew() =>
        Scoring! with
        {
            Compared = new() { Sha256 = Package!.Weights, Bytes = BaseBytes },
        };
}
