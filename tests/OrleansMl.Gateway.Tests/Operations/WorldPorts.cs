using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Residency;
using OrleansMl.Core.Serving.Routing;

namespace OrleansMl.Gateway.Tests.Operations;

public sealed class ScriptedImporter : IDatasetImporter, IDatasetPreview
{
    public static DatasetColumn[] Schema { get; } =
    [new() { Name = "x", Kind = ColumnKind.Number }];

    public ConcurrentDictionary<string, DatasetImportRequest> Requests { get; } = new();

    /// <summary>By dataset: what the import does; it gets the progress and the token.</summary>
    public ConcurrentDictionary<
        string,
        Func<DatasetImportRequest, IProgress<DatasetImportProgress>?, CancellationToken, Task>
    > Scripts { get; } = new();

    public async Task<DatasetImportResult> ImportAsync(
        DatasetImportRequest request,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    )
    {
        Requests[request.Name] = request;
        if (Scripts.TryGetValue(request.Name, out var script))
            await script(request, progress, cancellationToken);
        return new DatasetImportResult(
            Schema,
            [
                new DatasetShard
                {
                    Artifact = ArtifactId.Of("shard"u8),
                    Rows = 3,
                    Bytes = 5,
                    SinceVersion = 1,
                },
            ],
            request.Splits,
            [],
            string.Join(", ", request.Files.Select(file => file.Name))
        );
    }

    public Task<DatasetPreview> ReadAsync(
        DatasetManifest manifest,
        long offset,
        int rows,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult(
            new DatasetPreview
            {
                Dataset = manifest.Id,
                Offset = offset,
                Rows =
                [
                    .. Enumerable
                        .Range((int)offset, rows)
                        .Select(row => new DatasetPreviewRow
                        {
                            Split = "train",
                            Values = new Dictionary<string, JsonElement>
                            {
                                ["x"] = JsonElement.Parse(row.ToString()),
                            },
                        }),
                ],
            }
        );
}

public sealed class ScriptedEngine : IInferenceEngine
{
    public static readonly byte[] Model = "an ONNX file, as far as this engine goes"u8.ToArray();

    public static ModelSignature Signature { get; } =
        new()
        {
            Inputs =
            [
                new TensorSignature
                {
                    Name = "x",
                    Datatype = "FP32",
                    Shape = [-1, 2],
                },
            ],
            Outputs =
            [
                new TensorSignature
                {
                    Name = "scores",
                    Datatype = "FP32",
                    Shape = [-1, 3],
                },
            ],
        };

    private int _loads;

    public int Loads => _loads;

    public void Forget() => _loads = 0;

    public ModelSignature ReadSignature(string path) =>
        File.ReadAllBytes(path).AsSpan().SequenceEqual(Model)
            ? Signature
            : throw new InvalidInputException("The file is no ONNX model: bad header.");

    public ForeignModel Read(IReadOnlyList<ModelSourceFile> files, string target) =>
        new(files[0].Path, ReadSignature(files[0].Path), ModelFileMetadata.None, Refusal: null);

    public IInferenceSession Load(string path, ModelSignature signature)
    {
        // Loading on a pool thread would starve the silo (invariant 4).
        if (Thread.CurrentThread.IsThreadPoolThread)
            throw new InvalidOperationException("A model was loaded on the thread pool.");
        Interlocked.Increment(ref _loads);
        return new Session(signature);
    }

    private sealed class Session(ModelSignature signature) : IInferenceSession
    {
        public ModelSignature Signature => signature;

        public long? InlineVolume => null;

        public IReadOnlyList<InferenceTensor> Run(
            IReadOnlyList<InferenceTensor> inputs,
            IReadOnlyList<string> outputs,
            TensorMemory? memory
        ) => throw new InvalidInputException("This model takes no made-up values.");

        public void Dispose() { }
    }
}

public sealed class WorldPredictor(ClusterWorld world) : ILocalPredictor
{
    public bool Available { get; set; } = true;

    /// <summary>Runs before the local predictor responds.</summary>
    public Func<InferenceRequest, Task>? Entering { get; set; }

    public void Forget() => (Available, Entering) = (true, null);

    public async ValueTask<InferenceResponse> PredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        if (Entering is { } entering)
            await entering(request).WaitAsync(cancellationToken);
        return world.Predict(version.ToString(), request);
    }

    public ValueTask<ModelSignature> GetSignatureAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) => new(world.Versions[version.ToString()].Signature);
}

/// <summary>Asks the world's grains.</summary>
public sealed class WorldModelSource(IGrainFactory grains) : IModelSource
{
    public Task<ModelSnapshot?> FindAsync(string model, CancellationToken cancellationToken) =>
        grains.GetGrain<IModelGrain>(model).GetAsync(cancellationToken);

    public Task<ServingPolicySnapshot> GetPolicyAsync(
        string model,
        CancellationToken cancellationToken
    ) => grains.GetGrain<IModelServingGrain>(model).GetAsync(cancellationToken);

    public Task<TrafficRouting?> GetTrafficAsync(
        string model,
        CancellationToken cancellationToken
    ) => grains.GetGrain<IModelTrafficGrain>(model).GetRoutingAsync(cancellationToken);

    public Task<ModelVersionSnapshot?> FindVersionAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) =>
        grains
            .GetGrain<IModelGrain>(version.Name)
            .GetVersionAsync(version.Version, cancellationToken);
}

/// <summary>The world's local predictor where there is one, else its grains.</summary>
public sealed class WorldModelPredictor(ILocalPredictor local, IGrainFactory grains)
    : IVersionPredictor
{
    public ValueTask<InferenceResponse> PredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) =>
        local.Available
            ? local.PredictAsync(version, request, cancellationToken)
            : new(
                grains
                    .GetGrain<IPredictorGrain>(version.ToString())
                    .PredictAsync(request, cancellationToken)
            );

    public async ValueTask LoadAsync(ModelVersionId version, CancellationToken cancellationToken)
    {
        if (local.Available)
            await local.GetSignatureAsync(version, cancellationToken);
        else
            await grains
                .GetGrain<IPredictorGrain>(version.ToString())
                .GetSignatureAsync(cancellationToken);
    }
}

/// <summary>Serving silos of which some can't load.</summary>
public sealed class WorldServingSilos(ClusterWorld world) : IServingSilos
{
    public IReadOnlyList<string> Names { get; } = ["silo-a", "silo-b"];

    public Task<InferenceResponse> PredictAsync(
        string silo,
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) => Task.FromResult(world.Predict(version.ToString(), request));

    public Task<ModelResidence> LoadAsync(
        string silo,
        ModelVersionId version,
        CancellationToken cancellationToken
    ) =>
        world.Faults.TryGetValue($"{silo}/{version}", out var fault)
            ? throw fault()
            : Task.FromResult(
                new ModelResidence
                {
                    Version = version,
                    Silo = silo,
                    State = ModelResidenceState.Ready,
                }
            );
}
