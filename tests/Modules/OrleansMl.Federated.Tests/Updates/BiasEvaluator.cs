using System.Buffers.Binary;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons.Files;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>Scores models of <see cref="KnownNetwork"/>: the error is how far the bias, the file's last number, is from the right one.</summary>
internal sealed class BiasEvaluator(float right) : IModelFileEvaluator
{
    public Task<(Objective Objective, float[] Statistics)> ScoreObjectiveAsync(
        string model,
        DatasetManifest dataset,
        string? split,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException("These models have no objective.");

    private int _scored;

    public int Scored => _scored;

    public async Task<Evaluation> ScoreAsync(
        string model,
        ModelSignature signature,
        IReadOnlyList<HeadPlan> heads,
        DatasetManifest dataset,
        string split,
        CancellationToken cancellationToken
    )
    {
        Interlocked.Increment(ref _scored);
        var file = await File.ReadAllBytesAsync(model, cancellationToken);
        var bias = BinaryPrimitives.ReadSingleLittleEndian(file.AsSpan(file.Length - 4));
        return new Evaluation
        {
            Split = split,
            Examples = 100,
            Metrics = new Dictionary<string, double> { ["rmse"] = Math.Abs(bias - right) },
        };
    }
}
