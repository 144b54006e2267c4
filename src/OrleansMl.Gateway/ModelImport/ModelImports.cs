using System.Buffers;
using System.Text.Json;
using Orleans;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Inference;
using OrleansMl.Core.ModelImport;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.ModelImport;

/// <summary>Registers an external model as a version after the serving engine has loaded and probed it.</summary>
internal sealed class ModelImports(
    IInferenceEngine engine,
    IArtifactStore artifacts,
    IGrainFactory grains,
    TimeProvider time
)
{
    private const int MaxSampleRows = 10_000;

    /// <param name="target">The path for the merged model file.</param>
    public async Task<ModelVersionSnapshot> ImportAsync(
        string model,
        ModelUpload upload,
        string target,
        ModelImportOptions options,
        CancellationToken cancellationToken
    )
    {
        // Parsing, optimizing and running a graph is CPU work of seconds: never on the pool (invariant 4).
        var (read, registration) = await DedicatedThread.RunAsync(
            () => Try(model, upload, target, options),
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
        var sample = RequireSample(upload);
        return await DedicatedThread.RunAsync(Score, cancellationToken);

        ReadOnlyMemory<byte> Score()
        {
            var (read, signature) = Read(upload, target, options);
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

    /// <summary>Derives the graph of one training step for the upload's sample, and stores nothing.</summary>
    /// <returns>An ONNX file; null if the model cannot be fine-tuned.</returns>
    public Task<byte[]?> DeriveTrainingStepAsync(
        string model,
        ModelUpload upload,
        ModelImportOptions options,
        TrainingStepRequest step,
        CancellationToken cancellationToken
    )
    {
        var sample = RequireSample(upload);
        return DedicatedThread.RunAsync(
            () =>
            {
                var (read, signature) = Read(upload, step.Folder.NextFile(), options);
                var inputs = InSample(() => CheckSample(model, signature, sample));
                return step.Derive(read.Path, inputs, cancellationToken);
            },
            cancellationToken
        );
    }

    private static byte[] RequireSample(ModelUpload upload) =>
        upload.Sample
        ?? throw RequestException.Invalid(
            "Expected a multipart part named 'sample' with the rows to score, such as {\"instances\": […]}."
        );

    private (ForeignModel Model, ModelSignature Signature) Read(
        ModelUpload upload,
        string target,
        ModelImportOptions options
    )
    {
        var configuration = upload.Configuration is { } files
            ? new ModelConfiguration(files)
            : null;
        var read = ReadGraph(upload.Files, target);
        IReadOnlyList<string> labels;
        if (configuration is null)
        {
            using var file = File.OpenRead(read.Path);
            labels = options.Task == "regression" ? [] : StoredLabels.Read(file);
        }
        else
        {
            var import = new PretrainedImport(engine, File.OpenRead, File.Create)
            {
                Labels = options.Labels,
            };
            (read, labels) = import.Wrap(read, configuration, options.Task, $"{target}.wrapped");
        }

        if (labels.Count > 0 && options.Labels.Count == 0)
            options = options with
            {
                Labels = labels,
                Task = options.Task == "unknown" ? "classification" : options.Task,
            };
        else if (
            !labels.SequenceEqual(options.Labels) && labels.ToHashSet().SetEquals(options.Labels)
        )
            throw new InvalidInputException(
                $"The labels are those of {(configuration is null ? "the ONNX file's metadata" : "id2label in config.json")}, but in another order, which would swap the classes. Omit the labels."
            );
        return (read, ImportedSignature.Of(read.Measured ?? read.Signature, options));
    }

    private ForeignModel ReadGraph(IReadOnlyList<ModelSourceFile> files, string target)
    {
        var reduced = $"{target}.reduced";
        if (
            files is not [var file]
            || MlNetExport.TryReduce(() => File.OpenRead(file.Path), () => File.Create(reduced))
                is not { } export
        )
            return engine.Read(files, target);

        var read = engine.Read([file with { Path = reduced }], target);
        return read with
        {
            Signature = export.Describe(read.Signature),
            Measured = read.Measured is null ? null : export.Describe(read.Measured),
            OriginalPath = file.Path,
            Notes = [export.Note, .. read.Notes],
        };
    }

    private async Task<ArtifactId> StoreAsync(string path, CancellationToken cancellationToken)
    {
        await using var file = File.OpenRead(path);
        return (await artifacts.PutModelAsync(file, cancellationToken)).Id;
    }

    private (ForeignModel Read, ModelRegistration Registration) Try(
        string model,
        ModelUpload upload,
        string target,
        ModelImportOptions options
    )
    {
        var (read, signature) = Read(upload, target, options);
        using var session = engine.Load(read.Path, signature);
        var sample = upload.Sample is { } json ? RunSample(model, session, json).Inputs : null;
        List<string> notes = [.. read.Notes];
        if (
            upload.Files.FirstOrDefault(file =>
                file.Name is "tokenizer.json" or "vocab.txt" or "preprocessor_config.json"
            ) is
            { } unused
        )
            notes.Add(
                $"{unused.Name} was not used. For a model that takes plain text or image files, import its folder instead of a list of files. Over HTTP, name the part '{unused.Name}'."
            );
        if (sample is null && read.Refusal is { } rejection)
            notes.Add(
                $"The model could not be test-run because it rejected synthetic inputs: {rejection.TrimEnd('.')}. To verify that it runs, provide a sample request with the next import."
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
    ) RunSample(string model, IInferenceSession session, byte[] json) =>
        InSample(() =>
        {
            var inputs = CheckSample(model, session.Signature, json);
            return (inputs, session.Run(inputs, []));
        });

    private static IReadOnlyList<InferenceTensor> CheckSample(
        string model,
        ModelSignature signature,
        byte[] json
    ) =>
        TensorValidation.Check(
            new ModelVersionId(model, 1),
            signature,
            new InferenceRequest { Inputs = ReadSample(signature, json) }
        );

    private static T InSample<T>(Func<T> read)
    {
        try
        {
            return read();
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
        // Not released: the trial run reads the tensors, so they are left to the garbage collector.
        var parsed = InferenceRequestReader.Read(json, new TensorMemory());
        TensorElements.CheckMissing(signature, parsed.Missing);
        return parsed.Request.Inputs;
    }
}
