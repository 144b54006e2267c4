using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Gateway.Serving.Files;

namespace OrleansMl.Gateway.Tests.Serving;

public sealed class TrainingMissingWordsTests
{
    private static readonly ModelVersionId Model = new("m", 1);

    private static readonly DatasetManifest Dataset = new()
    {
        Id = new DatasetVersionId("d", 1),
        Schema =
        [
            new DatasetColumn
            {
                Name = "x",
                Kind = ColumnKind.Number,
                Unit = "%",
            },
        ],
        Shards = [],
        Splits = new SplitPolicy(),
        Statistics = [],
        Rows = 0,
        Bytes = 0,
        Form = new TableOptions { Missing = ["-999"], KeepWords = true },
    };

    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_outage_fails_a_file_until_one_lookup_has_succeeded()
    {
        var isDown = true;
        var lookup = Create(_ =>
            isDown
                ? Task.FromException<DatasetManifest?>(new UnavailableException("no database"))
                : Task.FromResult<DatasetManifest?>(Dataset)
        );

        await Assert.ThrowsAsync<UnavailableException>(() => lookup.FindAsync(Model, Token));
        isDown = false;
        await lookup.FindAsync(Model, Token);
        isDown = true;
        var cached = await lookup.FindAsync(Model, Token);

        Assert.Equal("-999", Assert.Single(cached.Options!.Missing!));
        Assert.Equal("%", Assert.Single(cached.Columns).Unit);
    }

    [Fact]
    public async Task A_lookup_that_hangs_ends_with_an_error()
    {
        var never = new TaskCompletionSource<DatasetManifest?>();

        var pending = Create(_ => never.Task).FindAsync(Model, Token);
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.Contains(
            "could not be loaded",
            (await Assert.ThrowsAsync<UnavailableException>(() => pending)).Message
        );
    }

    [Fact]
    public async Task A_private_dataset_gives_its_missing_value_words_but_not_its_units()
    {
        var view = PrivacyPolicies.ToPublicView(Dataset, new PrivacyPolicy { Epsilon = 1 });
        var lookup = Create(method =>
            method == nameof(IDatasetGrain.GetPublicVersionAsync)
                ? Task.FromResult<DatasetManifest?>(view)
                : Task.FromException<DatasetManifest?>(new AccessRefusedException("private"))
        );

        var found = await lookup.FindAsync(Model, Token);

        Assert.Equal("-999", Assert.Single(found.Options!.Missing!));
        Assert.True(found.Options.KeepWords);
        Assert.Empty(found.Columns);
    }

    private TrainingMissingWords Create(Func<string, Task<DatasetManifest?>> getDataset)
    {
        var version = new ModelVersionSnapshot
        {
            Id = Model,
            Onnx = ArtifactId.Of("x"u8),
            Signature = new ModelSignature { Inputs = [], Outputs = [] },
            Lineage = new ModelLineage { Dataset = Dataset.Id },
        };
        var dataset = MethodStub.Of<IDatasetGrain>(getDataset);
        return new TrainingMissingWords(
            MethodStub.Of<IModelSource>(_ => Task.FromResult<ModelVersionSnapshot?>(version)),
            MethodStub.Of<IGrainFactory>(_ => dataset),
            _time
        );
    }
}
