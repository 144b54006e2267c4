using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Tests.Monitoring;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Training;
using OrleansMl.Services.Comparisons;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Core.Tests.Comparisons;

/// <summary>Each dataset version adds three rows: a training row, a validation row and a test row.</summary>
public sealed class ComparedRowsTests : IDisposable
{
    private const int ShardRows = 3;

    private static readonly DateTimeOffset Submitted = DateTimeOffset.UnixEpoch;

    private readonly PredictionFiles _artifacts = new();

    public void Dispose() => _artifacts.Dispose();

    [Fact]
    public async Task An_update_is_compared_on_its_judged_rows_in_any_split_whichever_side_it_is_on()
    {
        var first = Plain(1);
        var update = Update(2, first, judged: [3, 5]);

        Assert.Equal("3 5", await SelectAsync(Dataset(2), update, first));
        Assert.Equal("3 5", await SelectAsync(Dataset(2), first, update));
    }

    [Fact]
    public async Task Rows_that_the_other_version_has_learned_are_left_out()
    {
        var first = Plain(1);
        var update = Update(2, first, judged: [3, 4, 5]);

        Assert.Equal("4 5", await SelectAsync(Dataset(2), update, Plain(2)));
        Assert.Equal("4", await SelectAsync(Dataset(2), update, Update(2, first, judged: [4])));
        Assert.Equal("2 8", await SelectAsync(Dataset(3), Plain(3), update));
    }

    [Fact]
    public async Task A_later_dataset_version_supplies_the_rows_that_were_added_since_both()
    {
        var first = Plain(1);

        Assert.Equal("6 7 8", await SelectAsync(Dataset(3), Update(2, first, [5]), first));
        Assert.Equal("2 5 8", await SelectAsync(Dataset(3), Plain(2), first));
    }

    [Fact]
    public async Task Predictions_are_not_used_after_an_erasure_has_shifted_the_rows()
    {
        var first = Plain(1);
        var erased = Dataset(2) with { ErasedAt = Submitted.AddDays(1) };

        Assert.Equal("2", await SelectAsync(erased, Update(2, first, judged: [3, 5]), first));
    }

    [Fact]
    public async Task Training_rows_never_decide_a_promotion_on_all_rows()
    {
        Assert.Equal("1 2 4 5", await SelectAsync(Dataset(2), Plain(2), Plain(1), split: "all"));
    }

    [Fact]
    public async Task A_warm_start_inherits_the_rows_that_its_start_has_seen()
    {
        var update = Update(2, Plain(1), judged: [5]);
        var tuned = Version(TrainedRows.OfTraining(Dataset(3), false, update.Lineage.Seen));

        Assert.Equal("8", await SelectAsync(Dataset(3), tuned, Plain(1)));
    }

    [Fact]
    public void After_an_update_by_time_no_old_row_is_unseen()
    {
        var splits = new SplitPolicy
        {
            Time = "t",
            TrainUntil = new(1, 0),
            ValidationUntil = new(2, 0),
        };
        var rows = Dataset(3) with { Splits = splits };
        var first = TrainedRows.OfTraining(Dataset(1) with { Splits = splits }, false, null);
        var update = TrainedRows.OfRefit(Dataset(2) with { Splits = splits }, true, first);
        var tuned = SeenShards.Of(TrainedRows.OfTraining(rows, false, update), rows)!;

        Assert.Null(update.Until);
        Assert.Equal(
            [true, true, false],
            rows.Shards.GetRuns().Select(run => tuned.Contains(run, DatasetSplits.Test))
        );
    }

    [Fact]
    public void The_seen_rows_of_a_dataset_that_was_imported_again_are_unknown()
    {
        var imported = Dataset(2) with { Shards = [Dataset(2).Shards[1]] };

        Assert.Null(SeenShards.Of(Plain(1).Lineage.Seen, imported));
    }

    private static DatasetManifest Dataset(int version) =>
        Manifests.Of("rows") with
        {
            Id = new("rows", version),
            Rows = version * ShardRows,
            Shards =
            [
                .. Enumerable
                    .Range(1, version)
                    .Select(since => new DatasetShard
                    {
                        Artifact = default,
                        Rows = ShardRows,
                        Bytes = 1,
                        SinceVersion = since,
                    }),
            ],
        };

    private static ModelVersionSnapshot Plain(int dataset) =>
        Version(TrainedRows.OfTraining(Dataset(dataset), fitsValidation: false, start: null));

    private static ModelVersionSnapshot Version(SeenRows seen) =>
        WatchWorld.Version with
        {
            Lineage = new() { Dataset = seen.Dataset, Seen = seen },
        };

    private ModelVersionSnapshot Update(int dataset, ModelVersionSnapshot start, long[] judged)
    {
        return Version(TrainedRows.OfRefit(Dataset(dataset), true, start.Lineage.Seen)) with
        {
            Judged = new()
            {
                Predictions = _artifacts.Add(new(judged, [])),
                Rows = judged.Length,
                AsOf = Submitted,
            },
        };
    }

    /// <summary>Returns the positions of the rows that decide a promotion.</summary>
    private async Task<string> SelectAsync(
        DatasetManifest dataset,
        ModelVersionSnapshot model,
        ModelVersionSnapshot other,
        string split = "test"
    )
    {
        var chosen = await ComparedRowsReader.ChooseAsync(
            grains: null!,
            _artifacts,
            [model, other],
            dataset,
            new PromoteDocument { Model = $"{model.Id}", Split = split },
            TestContext.Current.CancellationToken
        );
        var batch = new DatasetBatch(
            ShardRows,
            [DatasetSplits.Train, DatasetSplits.Validation, DatasetSplits.Test],
            []
        );
        return string.Join(
            ' ',
            from shard in dataset.Shards
            let first = (shard.SinceVersion - 1) * ShardRows
            where chosen.MayInclude(shard, first)
            from row in chosen.Select(batch, first)
            select first + row
        );
    }

    private sealed class PredictionFiles : ILocalArtifacts, IDisposable
    {
        private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-judged-");

        public ArtifactId Add(JudgedPredictions predictions)
        {
            var id = ArtifactId.Of(Guid.NewGuid().ToByteArray());
            var (arrays, metadata) = predictions.ToArrays([]);
            new SafetensorsFile(arrays, metadata).Write(PathOf(id));
            return id;
        }

        public Task<IArtifactLease> AcquireAsync(
            ArtifactId id,
            CancellationToken cancellationToken
        ) => Task.FromResult<IArtifactLease>(new Lease(PathOf(id)));

        public void Dispose() => _folder.Delete(recursive: true);

        private string PathOf(ArtifactId id) => Path.Combine(_folder.FullName, id.Hex);
    }

    private sealed record Lease(string Path) : IArtifactLease
    {
        public Stream OpenRead() => File.OpenRead(Path);

        public void Dispose() { }
    }
}
