using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting.Repeats;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Data;
using OrleansMl.Engines.Torch.WarmStart;
using OrleansMl.TestSupport.Artifacts;

namespace OrleansMl.Engines.Torch.Tests.Training;

/// <summary>A dataset and the versions of its model, without a silo. The real importer gives the rows their splits and statistics.</summary>
internal sealed class ImportedModel : IDisposable
{
    private readonly TrainingBench _bench = new();
    private readonly FolderArtifacts _artifacts = new();
    private readonly ServiceProvider _services;
    private readonly SplitPolicy _splits;
    private DatasetManifest? _dataset;
    private WarmStartInput? _latest;

    public ImportedModel(SplitPolicy? splits = null)
    {
        _splits = splits ?? new();
        _services = new ServiceCollection()
            .AddLogging()
            .AddSingleton<IArtifactStore>(_artifacts)
            .AddSingleton<ILocalArtifacts>(_artifacts)
            .AddOrleansMlData()
            .BuildServiceProvider();
    }

    /// <summary>Adds a dataset version with the lines of a CSV file. Equal rows get one split, which spares their analysis.</summary>
    public async Task AppendAsync(IEnumerable<string> lines)
    {
        var token = TestContext.Current.CancellationToken;
        var path = _bench.NewPath();
        await File.WriteAllLinesAsync(path, lines, token);
        var request = new DatasetImportRequest
        {
            Name = "d",
            Files = [new("rows.csv", path)],
            Splits = _dataset?.Splits ?? _splits,
            AppendTo = _dataset,
            Repeats = RepeatHandling.KeepTogether,
        };
        var result = await _services
            .GetRequiredService<IDatasetImporter>()
            .ImportAsync(request, progress: null, token);

        var version = (_dataset?.Id.Version ?? 0) + 1;
        _dataset = new()
        {
            Id = new("d", version),
            Parent = _dataset?.Id.Version,
            Schema = result.Schema,
            Shards =
            [
                .. result.ParentShards ?? _dataset?.Shards ?? [],
                .. result.Shards.Select(shard => shard with { SinceVersion = version }),
            ],
            Splits = result.Splits,
            Statistics = result.Statistics,
            Rows = result.Statistics.Sum(split => split.Rows),
            Bytes = result.Shards.Sum(shard => shard.Bytes),
        };
    }

    /// <summary>Trains on all rows.</summary>
    /// <param name="keys">The configuration, without the names of the model and the dataset.</param>
    public TrainedModel Train(string keys) => Run(keys, start: null);

    /// <summary>Updates the latest version with the rows that it has not seen.</summary>
    /// <inheritdoc cref="Train" path="/param"/>
    public TrainedModel Update(string keys) =>
        Run($"{keys}\nstart_from: m@latest\nrows: new", _latest);

    public void Dispose()
    {
        _services.Dispose();
        _artifacts.Dispose();
        _bench.Dispose();
    }

    private TrainedModel Run(string keys, WarmStartInput? start)
    {
        var dataset = _dataset!;
        var job = new TrainingJob
        {
            Config = $"model: m\ndataset: d\n{keys}",
            Dataset = dataset,
            ShardPaths = [.. dataset.Shards.Select(shard => _artifacts.PathOf(shard.Artifact))],
            Start = start,
            ScratchDirectory = _bench.NewPath(),
            Device = "cpu:0",
        };
        var engine = new TorchTrainingEngine(
            _services.GetRequiredService<IDatasetReader>(),
            TimeProvider.System,
            reference: TrainingBench.Reference
        );
        using var observer = new RecordingObserver();

        var outcome = engine.Train(job, observer);

        TrainingBench.CheckExport(outcome);
        var plan = TrainingPlanner.Plan(
            TrainingConfigParser.Parse(job.Config),
            dataset,
            start: StartWeights.Read(start)
        );
        _latest = AsStart(outcome, TrainedRows.Of(plan, dataset, start?.Seen));
        return new(outcome, observer.Diagnostics);
    }

    private WarmStartInput AsStart(TrainingOutcome outcome, SeenRows seen) =>
        new()
        {
            Version = "m@latest",
            OnnxPath = outcome.OnnxPath,
            WeightsPath = outcome.WeightsPath,
            CarriedPath = outcome.JudgedPath is "" ? null : outcome.JudgedPath,
            Dataset = _dataset!.Id,
            Seen = seen,
            TrainedUntil = seen.Until,
            IsCrossValidated = !seen.HoldsOutValidation,
        };
}
