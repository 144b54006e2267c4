using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client;
using OrleansMl.Client.Datasets;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Silo.Tests.Serving;

public sealed class ForecastAndRankTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-forecast-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Grain_calls_and_the_client_forecast_and_rank()
    {
        await using var silo = await InProcessSilo.StartAsync(
            ["--roles", "gateway,serve,train"],
            Token,
            models: []
        );
        using var client = new OrleansMlClient(silo.Http.ToString());
        await ImportAsync(client);
        await TrainAsync(
            client,
            "cycle",
            "all",
            "type: forecast, time: step, horizon: 4, methods: [seasonal_naive]"
        );
        await TrainAsync(
            client,
            "order",
            "[{ name: x, type: number }]",
            "type: ranking, query: query"
        );
        var grain = silo
            .Services.GetRequiredService<IGrainFactory>()
            .GetGrain<IForecastGrain>("cycle");

        var forecast = await grain.ForecastAsync("", new ForecastRequest { Steps = 3 }, Token);
        var ranked = await client
            .Model("order")
            .RankAsync(
                new Dictionary<string, object?>(),
                [Candidate(1), Candidate(3), Candidate(0)],
                top: 2,
                Token
            );

        Assert.Equal(
            [("400", 0.0), ("401", 1), ("402", 2)],
            forecast.Points.Select(point => (point.Time, point.Value))
        );
        Assert.Equal(
            forecast.Points,
            (await client.Model("cycle").ForecastAsync(new() { Steps = 3 }, Token)).Points
        );
        Assert.Equal([1, 0], ranked.Ranking.Select(candidate => candidate.Index));
        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            grain.ForecastAsync("", new() { Steps = 5 }, Token)
        );
        Assert.Equal("steps: expected 1 to 4, the model's horizon, got 5.", error.Message);

        static Dictionary<string, object?> Candidate(int x) => new() { ["x"] = x };
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static async Task TrainAsync(
        OrleansMlClient client,
        string model,
        string inputs,
        string output
    )
    {
        var id = new TrainingRunId(model);
        await client.Runs.SubmitAsync(
            $"{{ model: {model}, dataset: rows, input_features: {inputs}, output_features: [{{ name: y, {output} }}] }}",
            id,
            Token
        );

        var last = await client.Runs.WatchAsync(id, Token).LastAsync(Token);
        Assert.True(last.Run.Phase is TrainingRunPhase.Succeeded, last.Run.Error);
    }

    private async Task ImportAsync(OrleansMlClient client)
    {
        var file = Path.Combine(_folder.FullName, "rows.csv");
        await File.WriteAllLinesAsync(
            file,
            [
                "step,query,x,y",
                .. Enumerable.Range(0, 400).Select(i => $"{i},{i / 8},{i % 4},{i % 4}"),
            ],
            Token
        );
        await client.Datasets.ImportAsync(
            "rows",
            [file],
            new DatasetImportOptions
            {
                Splits = new SplitPolicy { Validation = 0, Test = 0 },
            },
            cancellationToken: Token
        );
    }
}
