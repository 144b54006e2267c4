using System.Buffers;
using System.Text.Json;
using Orleans;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Serving.Json;
using OrleansMl.Services.Operations;

namespace OrleansMl.Gateway.Models;

/// <summary>Registers another tool's model as a version, once the engine that will serve it has loaded and tried it.</summary>
internal sealed class ModelImports(
    IInferenceEngine engine,
    IArtifactStore artifacts,
    IGrainFactory grains,
    IClusterUpgrade upgrade,
    TimeProvider time
)
{
    private const int MaxSampleRows = 10_000;

    /// <param name="model">The model's name.</param>
    /// <param name="upload">Its files.</param>
    /// <param name="target">Where one file may be made of them.</param>
    /// <param name="options">What the caller says of them.</param>
    /// <param name="cancellationToken">The caller went away.</param>
    public async Task<ModelVersionSnapshot> ImportAsync(
        string model,
        ModelUpload upload,
        string target,
        ModelImportOptions options,
        CancellationToken cancellationToken
    )
    {
        var isUpgraded = await upgrade.KnowsAsync(IClusterUpgrade.Since020, cancellationToken);
        // Parsing, optimizing and running a graph is CPU work of seconds: never on the pool (invariant 4).
        var (read, registration) = await Task.Factory.StartNew(
            () => Try(model, upload, target, options, isUpgraded),
            cancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        if (
            registration.Signature.Inputs is var inputs
            && (inputs.Count == 0 || inputs.Any(input => input.AnyRank || input.Optional))
        )
            await upgrade.RequireAsync(
                IClusterUpgrade.Since010,
                "Models with no inputs, optional inputs or inputs of any rank",
                cancellationToken
            );
        if (
            read.OriginalPath is not null
            || options.Columns.Count > 0
            || options.Target is not null
        )
            await upgrade.RequireAsync(
                IClusterUpgrade.Since020,
                "Models with column names, a target or a graph that must be rewritten",
                cancellationToken
            );

        registration = registration with
        {
            Onnx = await StoreAsync(read.Path, cancellationToken),
            Lineage = registration.Lineage with
            {
                Original = read.OriginalPath is { } original
                    ? await StoreAsync(original, cancellationToken)
                    : (ArtifactId?)null,
            },
        };
        return await grains
            .GetGrain<IModelGrain>(model)
            .RegisterVersionAsync(registration, cancellationToken);
    }

    /// <summary>Scores the upload's sample as a registered version would, and stores nothing.</summary>
    /// <returns>The JSON of a prediction response, whose version is 0.</returns>
    public async Task<ReadOnlyMemory<byte>> CheckAsync(
        string model,
        ModelUpload upload,
        string target,
        ModelImportOptions options,
        CancellationToken cancellationToken
    )
    {
        var sample =
            upload.Sample
            ?? throw RequestException.Invalid(
                "Expected a multipart part named 'sample' with the rows to score, such as {\"instances\": […]}."
            );
        var isUpgraded = await upgrade.KnowsAsync(IClusterUpgrade.Since020, cancellationToken);

        return await Task.Factory.StartNew(
            Score,
            cancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );

        ReadOnlyMemory<byte> Score()
        {
            var read = Read(upload, target, isUpgraded);
            var signature = SignatureOf(read, options, isUpgraded);
            using var session = engine.Load(read.Path, signature);
            var response = new InferenceResponse
            {
                Model = model,
                Version = 0,
                Outputs = RunSample(model, session, sample).Outputs,
            };

            var json = new ArrayBufferWriter<byte>();
            PredictionWriter.Write(json, response, signature, []);
            return json.WrittenMemory;
        }
    }

    // Silos of release 0.2.0 serve only the signature that the file declares.
    private static ModelSignature SignatureOf(
        ForeignModel read,
        ModelImportOptions options,
        bool isUpgraded
    ) => ImportedSignature.Of((isUpgraded ? read.Measured : null) ?? read.Signature, options);

    private ForeignModel Read(ModelUpload upload, string target, bool isUpgraded)
    {
        // Silos of release 0.2.0 do not know rewritten graphs.
        var read = engine.Read(upload.Files, target);
        return isUpgraded ? read : read.FixedBatch ?? read;
    }

    private async Task<ArtifactId> StoreAsync(string path, CancellationToken cancellationToken)
    {
        await using var file = File.OpenRead(path);
        return (await artifacts.PutAsync(file, cancellationToken)).Id;
    }

    private (ForeignModel Read, ModelRegistration Registration) Try(
        string model,
        ModelUpload upload,
        string target,
        ModelImportOptions options,
        bool isUpgraded
    )
    {
        var read = Read(upload, target, isUpgraded);
        var signature = SignatureOf(read, options, isUpgraded);
        using var session = engine.Load(read.Path, signature);
        var sample = upload.Sample is { } json ? RunSample(model, session, json).Inputs : null;
        List<string> notes = [.. read.Notes];
        if (!isUpgraded && read.Measured is { RowByRow: true } or { ClassLabels.Count: > 0 })
            notes.Add(
                "A cluster upgrade is in progress, so the model was imported without its class labels. If the model has a fixed batch size, requests must use that size. Import the model again after 'oml upgrade finish'."
            );
        if (sample is null && read.Refusal is { } refusal)
            notes.Add(
                $"The model could not be test-run because it rejected synthetic inputs: {refusal.TrimEnd('.')}. To verify that it runs, provide a sample request with the next import."
            );
        if (
            signature is
            { LabelOutput: not null, ProbabilitiesOutput: null, Outputs: [_, var scores] }
        )
            notes.Add(
                $"The output '{scores.Name}' holds scores that are not probabilities, so predictions have a label but no probability."
            );
        if (options.Labels.Count > 0 && !signature.ClassLabels.SequenceEqual(options.Labels))
            notes.Add(
                "Some classes have the same label, so the class index was appended to make each label unique."
            );
        return (
            read,
            new ModelRegistration
            {
                CommandId = options.CommandId,
                Onnx = default,
                Signature = signature,
                Lineage = new ModelLineage { Source = options.Source, Dataset = options.Dataset },
                RegisteredBy = options.By,
                Unbatched = read.FixedBatch is null
                    ? BatchSafetyCheck.Run(session, read.Facts, sample, time) ?? ""
                    : BatchShapes.FindBatchingObstacle(signature) ?? "",
                Notes = notes,
            }
        );
    }

    private static (
        IReadOnlyList<InferenceTensor> Inputs,
        IReadOnlyList<InferenceTensor> Outputs
    ) RunSample(string model, IInferenceSession session, byte[] json)
    {
        try
        {
            var inputs = ReadSample(session.Signature, json);
            var checkedInputs = TensorValidation.Check(
                new ModelVersionId(model, 1),
                session.Signature,
                new InferenceRequest { Inputs = inputs }
            );
            return (checkedInputs, session.Run(checkedInputs, []));
        }
        catch (Exception error) when (error is InvalidInputException or JsonException)
        {
            throw RequestException.Invalid($"sample: {error.Message}");
        }
    }

    private static IReadOnlyList<InferenceTensor> ReadSample(ModelSignature signature, byte[] json)
    {
        using (var document = JsonDocument.Parse(json))
        {
            if (
                document.RootElement.ValueKind == JsonValueKind.Object
                && document.RootElement.TryGetProperty("instances", out _)
            )
                return InstanceReader
                    .Read(json, signature, MaxSampleRows, new TensorMemory())
                    .Inputs;
        }
        // Not released: the trial reads its tensors, and the collector takes them.
        var parsed = InferenceRequestReader.Read(json, new TensorMemory());
        TensorElements.CheckMissing(signature, parsed.Missing);
        return parsed.Request.Inputs;
    }
}
