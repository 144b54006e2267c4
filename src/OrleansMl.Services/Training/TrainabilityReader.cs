using System.Collections.Concurrent;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Services.Training;

/// <summary>Finds out whether a version can be fine-tuned. It reads the version's file, so the result reflects what this release can train.</summary>
/// <param name="starts">Finds the plans of configured models.</param>
/// <param name="local">Model files on this machine.</param>
public sealed class TrainabilityReader(TrainingStarts starts, ILocalArtifacts local) : IDisposable
{
    private const int MaxCachedGraphs = 256;

    private readonly ConcurrentDictionary<ArtifactId, Trainability> _graphs = new();

    /// <summary>Graphs are parsed one at a time, which bounds the memory that readers can claim.</summary>
    private readonly SemaphoreSlim _parsing = new(1);

    /// <summary>Describes a version.</summary>
    public async Task<Trainability> ReadAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(version);
        if (version.Pipeline is not null)
            return Trainabilities.None("it is a pipeline; start from one of its models");
        if (version.Lineage.QuantizedFrom is { } original)
            return Trainabilities.None(
                $"it is quantized; a warm start uses its original, {original}"
            );
        if (TrainedVersion.Of(version).IsEnsemble)
            return Trainabilities.None(
                "it is an ensemble of several models, which can only be updated with 'rows: new'"
            );
        if (_graphs.TryGetValue(version.Onnx, out var known) && version.Weights is null)
            return known;

        using var lease = await local.AcquireAsync(version.Onnx, cancellationToken);
        if (version.Weights is null || IsFineTunedGraph(lease.Path))
            return await ReadGraphAsync(version.Onnx, lease.Path, cancellationToken);

        return await starts.FindPlanAsync(version, cancellationToken) is { } plan
            ? Trainabilities.Of(plan)
            : Trainabilities.None(
                $"its network architecture cannot be reconstructed from its training dataset {version.Lineage.Dataset}"
            );
    }

    /// <inheritdoc />
    public void Dispose() => _parsing.Dispose();

    private static bool IsFineTunedGraph(string path)
    {
        using var file = File.OpenRead(path);
        return OnnxMetadata.Find(file, TrainableGraph.ParametersKey) is not null;
    }

    private async Task<Trainability> ReadGraphAsync(
        ArtifactId id,
        string path,
        CancellationToken cancellationToken
    )
    {
        await _parsing.WaitAsync(cancellationToken);
        try
        {
            if (_graphs.TryGetValue(id, out var known))
                return known;
            if (_graphs.Count >= MaxCachedGraphs)
                _graphs.Clear();

            // Parsing a large graph is CPU work: never on the pool (invariant 4).
            var trainability = await DedicatedThread.RunAsync(
                () => Trainabilities.OfGraph(() => File.OpenRead(path)),
                cancellationToken
            );
            _graphs[id] = trainability;
            return trainability;
        }
        finally
        {
            _parsing.Release();
        }
    }
}
