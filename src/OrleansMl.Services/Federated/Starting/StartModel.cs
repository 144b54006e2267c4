using System.Security.Cryptography;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Serving;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Services.Operations;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Services.Federated.Starting;

/// <summary>The version that a job began with: later weights are written into a copy of its model file, which keeps all else.</summary>
internal sealed class StartModel(IGrainFactory grains, RoundFiles files, IInferenceEngine engine)
{
    /// <summary>The version's record.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="InvalidInputException">It has no weights of its own.</exception>
    public async Task<ModelVersionSnapshot> FindAsync(
        ModelVersionId id,
        CancellationToken cancellationToken
    )
    {
        var version =
            await grains
                .GetGrain<IModelGrain>(id.Name)
                .GetVersionAsync(id.Version, cancellationToken)
            ?? throw new NotFoundException($"Model version {id} was not found.");
        return version switch
        {
            { Pipeline: not null } => throw new InvalidInputException(
                $"{id} is a pipeline and has no weights. Start from one of its models."
            ),
            { Weights: null } => throw new InvalidInputException(
                $"{id} was imported without weights. Start from a version trained in this cluster."
            ),
            _ => version,
        };
    }

    /// <summary>Refuses a model file that doesn't hold its version's weights as they are: with the same weights written into it, it must stay the same file.</summary>
    /// <param name="version">The version.</param>
    /// <param name="weights">Its weights' file.</param>
    /// <param name="layout">What is going to be replaced.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="InvalidDataException">A constant is missing, has another shape, or holds something else.</exception>
    public async Task CheckAsync(
        ModelVersionSnapshot version,
        string weights,
        UpdateLayout layout,
        CancellationToken cancellationToken
    )
    {
        using var folder = new RoundFolder();
        using var model = await files.AcquireAsync(version.Onnx, cancellationToken);
        var copy = folder.File("model.onnx");
        var same = await DedicatedThread.RunAsync(
            () =>
            {
                OnnxWeights.Write(model.Path, weights, layout.Tensors, copy);
                using var stream = File.OpenRead(copy);
                return ArtifactId.FromDigest(SHA256.HashData(stream)) == version.Onnx;
            },
            cancellationToken
        );
        if (!same)
            throw new InvalidDataException(
                $"Federated training cannot start from {version.Id}, because the version's ONNX file does not match its weights file."
            );
    }

    /// <summary>Writes a model file with other weights and runs it once in the engine that will serve it.</summary>
    /// <param name="version">The job's start.</param>
    /// <param name="weights">The file with the weights.</param>
    /// <param name="layout">What is replaced.</param>
    /// <param name="to">The file to write.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="InvalidInputException">The engine refuses the file.</exception>
    public async Task WriteAsync(
        ModelVersionSnapshot version,
        string weights,
        UpdateLayout layout,
        string to,
        CancellationToken cancellationToken
    )
    {
        using var model = await files.AcquireAsync(version.Onnx, cancellationToken);
        await DedicatedThread.RunAsync(
            () =>
            {
                OnnxWeights.Write(model.Path, weights, layout.Tensors, to);
                engine.Load(to, version.Signature).Dispose();
                return true;
            },
            cancellationToken
        );
    }
}
