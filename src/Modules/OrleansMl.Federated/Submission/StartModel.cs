using System.Security.Cryptography;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Packaging;
using OrleansMl.Federated.Rounds;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Submission;

/// <summary>A job's initial version. Later weights are written into an otherwise unchanged copy of its model file.</summary>
internal sealed class StartModel(IGrainFactory grains, RoundFiles files, IInferenceEngine engine)
{
    /// <summary>The name in messages of an initial model that is not a version.</summary>
    private static readonly ModelVersionId Declared = new("declared-model", 1);

    /// <summary>Returns the version's record, with the files and signature of the template if there is one.</summary>
    /// <param name="start">Null if the job starts from its features. The record then describes only the template.</param>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="InvalidInputException">It is a pipeline.</exception>
    public async Task<ModelVersionSnapshot> FindAsync(
        ModelVersionId? start,
        DevicePackage? template,
        CancellationToken cancellationToken
    )
    {
        if (start is not { } id)
            return new()
            {
                Id = Declared,
                Onnx = template!.Onnx,
                Weights = template.AllWeights,
                Signature = template.Signature,
                Lineage = new(),
            };
        var version = await grains
            .GetGrain<IModelGrain>(id.Name)
            .GetVersionAsync(id.Version, cancellationToken)
            ?? throw new NotFoundException($"Model version {id} was not found.");
        if (version.Pipeline is not null)
            throw new InvalidInputException(
                $"{id} is a pipeline and has no weights. Start from one of its models."
            );

        if (template is null)
            return version;
        return version with
        {
            Onnx = template.Onnx,
            Weights = template.AllWeights,
            Signature = template.Signature,
        };
    }

    /// <summary>Checks that the model file stores the version's weights verbatim: writing the same weights into it must leave it unchanged.</summary>
    /// <param name="weights">The version's weights file.</param>
    /// <param name="layout">The tensors to replace.</param>
    /// <exception cref="InvalidDataException">An initializer is missing or has a different shape or values.</exception>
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
    /// <param name="version">The job's initial version.</param>
    /// <param name="template">The package that the version was found with, if any.</param>
    /// <param name="weights">The file with the weights.</param>
    /// <param name="layout">The tensors to replace.</param>
    /// <param name="to">The file to write.</param>
    /// <returns>The path of the weights file to register with the model file.</returns>
    /// <exception cref="InvalidInputException">The engine rejects the file.</exception>
    public async Task<string> WriteAsync(
        ModelVersionSnapshot version,
        DevicePackage? template,
        string weights,
        UpdateLayout layout,
        string to,
        CancellationToken cancellationToken
    )
    {
        using var model = await files.AcquireAsync(version.Onnx, cancellationToken);
        using var initial = template is null
            ? null
            : await files.AcquireAsync(template.AllWeights, cancellationToken);
        var registered = initial is null ? weights : Path.ChangeExtension(to, "safetensors");

        return await DedicatedThread.RunAsync(
            () =>
            {
                if (initial is null)
                    OnnxWeights.Write(model.Path, weights, layout.Tensors, to);
                else
                    VersionFiles.Write(model.Path, initial.Path, weights, to, registered);
                engine.Load(to, version.Signature).Dispose();
                return registered;
            },
            cancellationToken
        );
    }
}
