using System.Collections.Concurrent;
using System.Text;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Contracts.Training;
using OrleansMl.TestSupport.Artifacts;

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>State and injected faults of the fake grains. The cluster is shared, so each test uses unique names.</summary>
public sealed class ClusterWorld
{
    public ConcurrentDictionary<string, List<DatasetManifest>> Datasets { get; } = new();

    public ConcurrentDictionary<string, List<DatasetHold>> Holds { get; } = new();

    public ConcurrentDictionary<string, DatasetCommit> Commits { get; } = new();

    public ConcurrentDictionary<string, ModelSnapshot> Models { get; } = new();

    public ConcurrentDictionary<string, ModelVersionSnapshot> Versions { get; } = new();

    public ConcurrentDictionary<string, ServingPolicySnapshot> Policies { get; } = new();

    public FolderArtifacts Artifacts { get; } = new();

    /// <summary>Scripts the imports, by dataset.</summary>
    public ScriptedImporter Importer { get; } = new();

    /// <summary>Monitoring snapshots by model.</summary>
    public ConcurrentDictionary<string, WatchSnapshot> WatchedModels { get; } = new();

    /// <summary>Traffic routing and reported outcomes by model.</summary>
    public ConcurrentDictionary<string, TrafficRouting> Traffic { get; } = new();

    public ConcurrentDictionary<string, IReadOnlyList<OutcomeReport>> Outcomes { get; } = new();

    public ConcurrentDictionary<string, TrainingRunSnapshot> Runs { get; } = new();

    /// <summary>By run: one list of events per watch. An exception in the list is thrown.</summary>
    public ConcurrentDictionary<string, Queue<IReadOnlyList<object>>> Watches { get; } = new();

    /// <summary>By grain key: what its next call throws.</summary>
    public ConcurrentDictionary<string, Func<Exception>> Faults { get; } = new();

    /// <summary>By grain key: its next calls wait for this.</summary>
    public ConcurrentDictionary<string, Task> Gates { get; } = new();

    /// <summary>A gateway's services, which one test lends to the silo for serving.</summary>
    public IServiceProvider? Serving { get; set; }

    public ConcurrentQueue<string> Calls { get; } = new();

    /// <summary>Prediction functions by model.</summary>
    public ConcurrentDictionary<
        string,
        Func<string, InferenceRequest, InferenceResponse>
    > Answers { get; } = new();

    /// <summary>A model of one version, without aliases.</summary>
    public void AddModel(string model)
    {
        Models[model] = new ModelSnapshot
        {
            Name = model,
            LatestVersion = 1,
            Aliases = new Dictionary<string, int>(),
        };
        var version = new ModelVersionId(model, 1);
        Versions[version.ToString()] = new ModelVersionSnapshot
        {
            Id = version,
            Onnx = ArtifactId.Of(Encoding.UTF8.GetBytes(model)),
            Signature = ScriptedEngine.Signature,
            Lineage = new ModelLineage(),
        };
    }

    /// <summary>A dataset of numbers <c>age</c> and <c>spent</c>.</summary>
    public void AddDataset(string name, int versions = 1) =>
        Datasets[name] = [
            .. Enumerable
                .Range(1, versions)
                .Select(version => new DatasetManifest
                {
                    Id = new DatasetVersionId(name, version),
                    Schema = [Number("age"), Number("spent")],
                    Shards = [],
                    Splits = new SplitPolicy(),
                    Statistics =
                    [
                        new SplitStatistics
                        {
                            Split = "train",
                            Rows = 1000,
                            Columns = [Statistics("age"), Statistics("spent")],
                        },
                        new SplitStatistics
                        {
                            Split = "validation",
                            Rows = 100,
                            Columns = [],
                        },
                    ],
                    Rows = 1100,
                    Bytes = 1,
                }),
        ];

    private static DatasetColumn Number(string name) =>
        new() { Name = name, Kind = ColumnKind.Number };

    private static ColumnStatistics Statistics(string name) =>
        new()
        {
            Column = name,
            Count = 1000,
            Mean = 0,
            StandardDeviation = 1,
            Minimum = -1,
            Maximum = 1,
        };

    public InferenceResponse Predict(string version, InferenceRequest request) =>
        Answers[version[..version.IndexOf('@', StringComparison.Ordinal)]](version, request);

    public async Task EnterAsync(string grain, string key)
    {
        Calls.Enqueue($"{grain}/{key}");
        if (Gates.TryGetValue(key, out var gate))
            await gate;
        if (Faults.TryGetValue(key, out var fault))
            throw fault();
    }
}
