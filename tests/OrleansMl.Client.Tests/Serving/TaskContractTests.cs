using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Trust;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Tests.Serving;

/// <summary>The .NET half of <c>test_task_contract.py</c>, which trains the models, runs this test, and checks the results against the matrix.</summary>
public sealed class TaskContractTests
{
    private static readonly InferenceCallOptions GoodVersion = new() { Reference = "1" };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task Every_kind_of_model_predicts_or_rejects_the_call()
    {
        var file = Environment.GetEnvironmentVariable("OML_TEST_CALLS")!;
        var calls = JsonSerializer.Deserialize<Calls>(
            await File.ReadAllTextAsync(file, Cancel),
            JsonSerializerOptions.Web
        )!;
        var key = Environment.GetEnvironmentVariable("OML_API_KEY");
        using var http = new OrleansMlClient(new() { Endpoints = [calls.Url], ApiKey = key });
        using var grpc = InferenceClient.OverGrpc(
            new() { Endpoints = [calls.GrpcUrl], ApiKey = key }
        );
        using var host = new HostBuilder()
            .UseOrleansClient(client =>
                client
                    .UseLocalhostClustering(calls.GatewayPort, "oml", "oml")
                    .UseOrleansMlToken(http)
            )
            .Build();
        await host.StartAsync(Cancel);
        var factory = host.Services.GetRequiredService<IGrainFactory>();
        using var grains = InferenceClient.OverGrains(factory);

        Dictionary<string, object> results = [];
        foreach (var (kind, model) in calls.Models)
            results[kind] = new
            {
                grpc = await RecordAsync(InferAsync(grpc, model)),
                grains = await RecordAsync(
                    model.Topic is null
                        ? InferAsync(grains, model)
                        : PredictAsync(OrleansMlContext.OverGrains(factory), kind, model)
                ),
                typed = await RecordAsync(
                    PredictAsync(OrleansMlContext.OverHttp(http), kind, model)
                ),
            };

        await File.WriteAllTextAsync(file, JsonSerializer.Serialize(results), Cancel);
        await host.StopAsync(Cancel);
    }

    private static async Task<object> RecordAsync(Task<object?> call)
    {
        try
        {
            return new { value = await call };
        }
        catch (Exception error)
            when (error
                    is InvalidInputException
                        or OrleansMlException
                        {
                            Code: OrleansMlErrorCodes.InvalidInput or OrleansMlErrorCodes.NotFound
                        }
            )
        {
            return new { rejection = error.Message };
        }
    }

    private static async Task<object?> InferAsync(IInferenceClient client, Model model)
    {
        var described = await client.DescribeAsync(model.Name, GoodVersion, Cancel);
        InferenceTensor[] inputs = described.Inputs is [{ Name: "both" }]
            ? [TensorData.Float32("both", [(float)model.Row["x"]!, (float)model.Row["z"]!], [1, 2])]
            :
            [
                .. described
                    .Inputs.Where(input => model.Row.ContainsKey(input.Name))
                    .Select(input =>
                        ToTensor(input.Name, model.Row[input.Name]!, [1, .. input.Shape.Skip(1)])
                    ),
            ];

        var output = (
            await client.InferAsync(
                model.Name,
                new InferenceRequest { Inputs = inputs },
                GoodVersion,
                Cancel
            )
        ).Outputs[0];
        return output.Datatype switch
        {
            "BYTES" => output.AsText(),
            "BOOL" => output.Data.Span[0] != 0,
            "FP64" => MemoryMarshal.Cast<byte, double>(output.Data.Span).ToArray(),
            _ => MemoryMarshal.Cast<byte, float>(output.Data.Span).ToArray(),
        };
    }

    private static InferenceTensor ToTensor(string name, JsonNode value, long[] shape)
    {
        if (ReadFile(value) is { } file)
            return new()
            {
                Name = name,
                Datatype = "BYTES",
                Shape = shape,
                Data = (byte[])[.. BitConverter.GetBytes(file.Length), .. file],
            };

        return name switch
        {
            "x" or "z" => TensorData.Float32(name, [ReadNumber(value)], shape),
            "day" => TensorData.Int64(
                name,
                [(long)((DateTime)value - DateTime.UnixEpoch).TotalMicroseconds],
                shape
            ),
            _ => TensorData.Text(name, [(string)value!], shape),
        };
    }

    private static async Task<object?> PredictAsync(
        OrleansMlContext context,
        string kind,
        Model model
    )
    {
        if (model.Topic is { } topic)
            return (
                await context
                    .Learner<Point>(topic, model.Name)
                    .ForKey("a")
                    .PredictAsync(
                        new(ReadNumber(model.Row["x"]), ReadNumber(model.Row["z"])),
                        Cancel
                    )
            ).Value;

        return kind switch
        {
            "anomaly" => await context
                .Predictor<Row<bool>, bool>(model.Name, row => row.Y, GoodVersion)
                .PredictAsync(new(model.Row), Cancel)
                is { Value: true },
            "classification" or "text" or "photos" or "token_classification" =>
                await PredictAsync<string>(context, model),
            "semantic_segmentation" or "causal_lm" or "recommendation" =>
                await PredictAsync<string>(context, model),
            _ => await PredictAsync<double>(context, model),
        };
    }

    private static async Task<object?> PredictAsync<TLabel>(
        OrleansMlContext context,
        Model model
    ) =>
        (
            await context
                .Predictor<Row<TLabel>, TLabel>(model.Name, options: GoodVersion)
                .PredictAsync(new(model.Row), Cancel)
        ).Value;

    private static float ReadNumber(JsonNode? value) =>
        (float?)(value is JsonArray ? value[0] : value) ?? 0;

    private static byte[]? ReadFile(JsonNode? value) =>
        value is JsonObject ? Convert.FromBase64String((string)value["b64"]!) : null;

    private sealed record Calls(
        Uri Url,
        Uri GrpcUrl,
        int GatewayPort,
        Dictionary<string, Model> Models
    );

    private sealed record Model(string Name, JsonObject Row, string? Topic);

    private sealed record Point(float X, float Z);

    private sealed class Row<TLabel>(JsonObject values)
    {
        public float X => ReadNumber(values["x"]);
        public float Z => ReadNumber(values["z"]);
        public string? Text => (string?)values["text"];
        public string? Query => (string?)values["query"];
        public string? Passage => (string?)values["passage"];
        public string? Store => (string?)values["store"];
        public string? Customer => (string?)values["customer"];
        public DateTime? Day => (DateTime?)values["day"];
        public byte[]? Image => ReadFile(values["image"]);
        public TLabel? Y { get; init; }
    }
}
