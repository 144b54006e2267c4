using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cluster.Tests.Operations;

/// <summary>A table that both releases append to and train on during an upgrade. Each step needs a cluster of one release, which proves who did it.</summary>
internal sealed class GrowingDataset(ClusterFixture cluster, ITestOutputHelper output)
{
    private const string Name = "fares";
    private const int RowsPerImport = 500;

    private readonly Random _random = new(1);
    private DatasetManifest _latest = null!;
    private TrainingRunSnapshot _first = null!;
    private TrainingRunSnapshot _onNewSilo = null!;
    private int _imports;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async Task BeginOnOldSilosAsync()
    {
        await AppendAsync();
        _first = await TrainAsync("first");
        await MoveChampionAsync(_first);
    }

    public async Task AppendOnNewSilosAsync()
    {
        await AppendAsync();
        _onNewSilo = await TrainAsync("on-new-silo");
        await MoveChampionAsync(_onNewSilo);

        // The defaults are neither newer nor older than those of the previous release.
        Assert.Equal(_first.Spec.DefaultsRevision, _onNewSilo.Spec.DefaultsRevision);
    }

    public async Task TrainAfterRollbackAsync()
    {
        var read = await cluster.Client.Datasets.GetVersionAsync(Name, _imports, Token);
        Assert.Equal(Json(_latest.Shards), Json(read.Shards));
        Assert.Equal(Json(_latest.Statistics), Json(read.Statistics));

        // A silo that misread the rows or their statistics would learn another vocabulary.
        Assert.Equal(_onNewSilo.Weights, (await TrainAsync("on-old-silo")).Weights);

        await AppendAsync();
        await MoveChampionAsync(
            await TrainAsync("new-rows", $"start_from: {Name}@champion\nrows: new")
        );
        await MoveChampionAsync(_onNewSilo);
    }

    public async Task TrainAfterFinishAsync()
    {
        var parent = _latest;
        await AppendAsync();

        // This version is stored as a delta against one that the previous release wrote.
        Assert.Equal(parent.Shards, _latest.Shards.SkipLast(1));
        var zones = _latest.Statistics.SelectMany(split => split.Columns[1].Values);
        Assert.Equal(_latest.Rows, zones.Sum(zone => zone.Count));

        var finished = await TrainAsync("finished", $"start_from: {Name}@champion\nrows: new");
        await MoveChampionAsync(finished);
        Assert.True(finished.Spec.DefaultsRevision > _first.Spec.DefaultsRevision);
    }

    private static string Json<T>(T value) =>
        JsonSerializer.Serialize(value, ContractsJson.Options);

    /// <summary>Imports rows, half of which have a zone that no earlier row had.</summary>
    private async Task AppendAsync()
    {
        _imports++;
        var rows = Enumerable
            .Range(0, RowsPerImport)
            .Select(row => (Km: 20 * _random.NextDouble(), Zone: row % 2 * _imports))
            .Select(row =>
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{row.Km:F3},z{row.Zone},{(2 * row.Km) + (5 * row.Zone) + _random.NextDouble():F2}"
                )
            );
        var folder = Directory.CreateTempSubdirectory("oml-fares-");
        var file = Path.Combine(folder.FullName, "fares.csv");
        await File.WriteAllLinesAsync(file, ["km,zone,fare", .. rows], Token);

        _latest = await cluster.Client.Datasets.ImportAsync(
            Name,
            [file],
            new() { Append = _imports > 1 },
            cancellationToken: Token
        );
        folder.Delete(recursive: true);

        Assert.Equal((_imports, _imports * RowsPerImport), (_latest.Id.Version, _latest.Rows));
    }

    private async Task<TrainingRunSnapshot> TrainAsync(string id, string start = "")
    {
        var config = $$"""
            name: {{id}}
            model: {{Name}}
            dataset: {{Name}}
            model_type: trees
            input_features: all
            output_features: [{ name: fare, type: number }]
            {{start}}
            """;
        var submitted = await cluster.Client.Runs.SubmitAsync(config, new TrainingRunId(id), Token);
        var run = await cluster.WatchAsync(submitted.Id, snapshot => snapshot.EndedAt is not null);

        output.WriteLine(
            $"{run.EndedAt:T} run {id} on {run.Spec.Dataset} {run.Phase}: {run.Attempts[^1].Slot}"
        );
        Assert.True(run.Phase is TrainingRunPhase.Succeeded, run.Error);
        return run;
    }

    private async Task MoveChampionAsync(TrainingRunSnapshot run)
    {
        var version = run.Version!.Value.Version;
        await cluster.Client.Models.MoveAliasAsync(
            Name,
            "champion",
            version,
            cancellationToken: Token
        );

        var response = await cluster
            .Client.Model(Name)
            .PredictAsync(
                [new Dictionary<string, object?> { ["km"] = 10, ["zone"] = "z0" }],
                Token
            );
        Assert.Equal(version, response.Version);
        Assert.Equal(20.5, response.Predictions[0].Value!.Value, tolerance: 3);
    }
}
