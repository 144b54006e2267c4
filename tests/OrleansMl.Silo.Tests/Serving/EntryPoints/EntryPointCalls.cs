using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orleans.Runtime;
using OrleansMl.Client;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Events;
using OrleansMl.Hosting.Applications;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Recommendations;

namespace OrleansMl.Silo.Tests.Serving.EntryPoints;

/// <summary>Predicts two rows through an entry point that the manual names.</summary>
internal sealed class EntryPointCalls(EntryPointSilo silo, string model, CancellationToken token)
{
    private const string Rows = """[{"x":0},{"x":1}]""";

    private static InferenceRequest Request =>
        new() { Inputs = [TensorData.Float32("x", [0, 1], 2)] };

    private IGrainFactory Grains => silo.Get<IGrainFactory>();

    public async Task<SecondRow> CallAsync(string entryPoint) =>
        entryPoint switch
        {
            "HTTP `predict`" => await PostAsync("predict", $$"""{"instances":{{Rows}} }"""),
            "HTTP `rank`" => await PostAsync("rank", $$"""{"candidates":{{Rows}} }"""),
            "HTTP `forecast`" => await PostAsync("forecast", "{}"),
            "HTTP `infer`" => await InferAsync(InferenceClient.OverHttp, silo.Silo.Http),
            "gRPC" => await InferAsync(InferenceClient.OverGrpc, silo.Silo.Grpc),
            "typed call in a silo" => await CallTypedAsync(),
            "`IModelInferenceGrain`" => Of(
                await Grains
                    .GetGrain<IModelInferenceGrain>(model)
                    .InferAsync("", key: null, Request, token)
            ),
            "`IForecastGrain`" => await ForecastAsync(),
            "`IPredictorGrain`" => Of(
                await Grains.GetGrain<IPredictorGrain>($"{model}@1").PredictAsync(Request, token)
            ),
            "subscription" => await SubscribeAsync(),
            "learner over HTTP" => await CallLearnerAsync(OrleansMlContext.OverHttp(silo.Client)),
            "`ILearnerGrain`" => await CallLearnerAsync(OrleansMlContext.OverGrains(Grains)),
            "file" => await SendFileAsync(),
            "batch job" => await RunJobAsync(),
            _ => throw new ArgumentException($"No test calls {entryPoint}.", nameof(entryPoint)),
        };

    private static SecondRow Of(InferenceResponse response) =>
        new(response.Version, response.PredictionId?.ToString());

    private async Task<SecondRow> PostAsync(string action, string body)
    {
        var response = await silo.SendAsync(HttpMethod.Post, $"models/{model}/{action}", body);
        return new((int)response["version"]!, (string?)response["predictionId"]);
    }

    private async Task<SecondRow> InferAsync(
        Func<OrleansMlClientOptions, IInferenceClient> connect,
        Uri address
    )
    {
        using var client = connect(new() { Endpoints = [address] });
        return Of(await client.InferAsync(model, Request, cancellationToken: token));
    }

    private async Task<SecondRow> CallTypedAsync()
    {
        var calls = new InProcessCalls(
            Grains,
            new(silo.Get<InClusterPredictions>),
            new(silo.Get<RecommendationService>),
            new(silo.Get<IEventPublisher>),
            new(silo.Get<ISiloStatusOracle>)
        );
        return Of(await calls.InferAsync(model, Request, InferenceCallOptions.Default, token));
    }

    private async Task<SecondRow> ForecastAsync()
    {
        var forecast = await Grains.GetGrain<IForecastGrain>(model).ForecastAsync("", new(), token);
        return new(forecast.Version, forecast.PredictionId);
    }

    private async Task<SecondRow> SubscribeAsync()
    {
        var topic = $"in-{Guid.NewGuid():N}";
        await silo.Client.Topics.PutAsync(topic, cancellationToken: token);
        await silo.Client.Topics.PutAsync($"{topic}-out", cancellationToken: token);
        await silo.Client.Topics.PublishAsync(topic, [Event(0), Event(1)], token);
        await silo.SendAsync(
            HttpMethod.Put,
            $"topics/{topic}/subscriptions/own",
            $$"""{"model":"{{model}}","output":"{{topic}}-out"}"""
        );

        var second = await silo
            .Client.Topics.FollowAsync($"{topic}-out", "earliest", token)
            .ElementAtAsync(1, token);
        var data = JsonObject.Create(second.Data!.Value)!;
        return new(
            (int)data["version"]!,
            (string?)data["predictionId"],
            (int?)data["predictionRow"]
        );

        static EventRequest Event(int x) =>
            new() { Key = "k", Data = JsonSerializer.SerializeToElement(new { x }) };
    }

    private async Task<SecondRow> CallLearnerAsync(OrleansMlContext context)
    {
        var spec = new LearnerSpec
        {
            Model = model,
            Online = new() { PerKey = "k" },
        };
        await silo.Client.Topics.Learner(model, "own").PutAsync(spec, token);

        var rows = await context
            .Learner<Input>(model, "own")
            .ForKey("a")
            .PredictManyAsync([new(0), new(1)], token);
        return new(rows[1].Version!.Value, rows[1].PredictionId?.ToString(), rows[1].PredictionRow);
    }

    private async Task<SecondRow> SendFileAsync()
    {
        using var file = await silo
            .Client.Model(model)
            .PredictFileAsync(
                () => new MemoryStream("x\n0\n1\n"u8.ToArray()),
                "rows.csv",
                cancellationToken: token
            );
        using var reader = new StreamReader(file.Content);
        var cells = (await reader.ReadToEndAsync(token)).Split('\n')[2].Split(',');
        return new(
            PredictionId.Parse(cells[^3]).Version,
            cells[^3],
            int.Parse(cells[^2], CultureInfo.InvariantCulture)
        );
    }

    private async Task<SecondRow> RunJobAsync()
    {
        // With a chunk per row, the ground truth finds its row only if each chunk has its own ID.
        var job = await silo.Client.Jobs.SubmitAsync(
            $"{{ model: {model}, dataset: pair, output: {model}, prediction_ids: true, chunk_rows: 1 }}",
            cancellationToken: token
        );
        job = await silo.Client.Jobs.WatchAsync(job.Id, token).LastAsync(token);
        Assert.True(job.Phase is InferenceJobPhase.Succeeded, job.Error);

        var page = await silo.SendAsync(HttpMethod.Get, $"datasets/{model}/versions/latest/rows");
        var row = page["rows"]![1]!["values"]!;
        return new(
            job.Spec.Model.Version,
            (string?)row["prediction_id"],
            (int?)row["prediction_row"]
        );
    }

    /// <summary>What the caller learns about the second row.</summary>
    internal sealed record SecondRow(int Version, string? Id, int? Row = 1);

    internal sealed record Input(float X);
}
