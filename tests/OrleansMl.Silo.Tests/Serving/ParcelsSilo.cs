using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Silo.Tests.Serving;

/// <summary>One silo with a dataset of parcels, for tests that use only the HTTP API, the client and public grain interfaces.</summary>
[CollectionDefinition(nameof(ParcelsSilo))]
public sealed class ParcelsSilo : ICollectionFixture<ParcelsSilo>, IAsyncLifetime
{
    /// <summary>The dataset and features of a linear model. The dense trainer needs inputs without missing values.</summary>
    internal const string ParcelTask =
        "dataset: parcels, output_features: [{ name: late, type: binary }], input_features: ["
        + "{ name: km, type: number, preprocessing: { missing: refuse } }, "
        + "{ name: grams, type: number, preprocessing: { missing: refuse } }]";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-parcels-");
    private InProcessSilo _silo = null!;
    private Task? _training;

    internal ForwardClock Clock { get; } = new();

    internal OrleansMlClient Client { get; private set; } = null!;

    internal HttpClient Http { get; } = new();

    internal IGrainFactory Grains => _silo.Services.GetRequiredService<IGrainFactory>();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _silo = await InProcessSilo.StartAsync(
            [
                "--roles",
                "gateway,serve,train",
                $"--Gateway:ImportRoots:0={_folder.FullName}",
                "--OrleansMl:Watch:DrainPeriod=00:00:00.05",
                "--OrleansMl:Watch:ReportPeriod=00:00:00.1",
                "--OrleansMl:Watch:PredictionPeriod=00:00:00.1",
            ],
            Token,
            models: [],
            services => services.AddSingleton<TimeProvider>(Clock)
        );
        Client = new(_silo.Http.ToString());
        Http.BaseAddress = new Uri(_silo.Http, "/api/v1/");
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        Client.Dispose();
        await _silo.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    /// <summary>Reads a value until it meets the condition. The time limit only turns a hang into a failure.</summary>
    internal static async Task<T> UntilAsync<T>(Func<Task<T>> read, Func<T, bool> holds)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2), TimeProvider.System);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (true)
        {
            var value = await read();
            if (holds(value))
                return value;
            Assert.False(limit.IsCancellationRequested, $"The condition was never met: {value}");
            await timer.WaitForNextTickAsync(Token);
        }
    }

    /// <summary>Imports <c>parcels</c> and trains the champion <c>late@1</c> on it, once for all tests.</summary>
    internal Task TrainParcelsAsync() => _training ??= TrainAsync();

    internal async Task<DatasetManifest> ImportAsync(
        string dataset,
        IEnumerable<string> lines,
        DatasetImportOptions? options = null
    )
    {
        var file = PathOf($"{dataset}.csv");
        await File.WriteAllLinesAsync(file, lines, Token);
        return await Client.Datasets.ImportAsync(
            dataset,
            [file],
            options,
            cancellationToken: Token
        );
    }

    internal string PathOf(string file) => Path.Combine(_folder.FullName, file);

    /// <summary>Waits for a task or a flow's run to succeed, and returns its result.</summary>
    internal async Task<JsonNode> GetResultAsync(string task)
    {
        var ended = await Client.Work.WatchAsync(task, Token).LastAsync(Token);
        Assert.True(ended.Phase is WorkPhase.Succeeded, $"{task} is {ended.Phase}: {ended.Error}");
        return JsonNode.Parse(ended.Result!)!;
    }

    private async Task TrainAsync()
    {
        var rows = Parcel
            .Draw(new Random(1), 2_000)
            .Select(parcel => $"{parcel.Km},{parcel.Grams},{parcel.IsLate}");
        await ImportAsync("parcels", ["km,grams,late", .. rows]);

        var id = new TrainingRunId("late");
        await Client.Runs.SubmitAsync($"{{ model: late, {ParcelTask} }}", id, Token);
        var last = await Client.Runs.WatchAsync(id, Token).LastAsync(Token);
        Assert.True(last.Run.Phase is TrainingRunPhase.Succeeded, last.Run.Error);
        await Client.Models.MoveAliasAsync("late", "champion", 1, cancellationToken: Token);
    }
}
