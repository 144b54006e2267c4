using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans;
using Orleans.Hosting;
using OrleansMl.Client;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Cases.Tests.Features;

public sealed class FeatureTests(CasesSilo silo) : FeatureCases(silo)
{
    [Fact]
    public async Task Each_row_is_joined_once_with_the_values_known_at_its_timestamp()
    {
        await ImportAsync(
            "asked",
            "at,who,answer",
            "2025-03-01,7,early",
            "2025-03-10,7,first",
            "2025-03-12,7,corrected",
            "2025-05-30,7,old",
            "2025-03-12,8,another",
            "2025-03-12,,nobody"
        );
        // The second row corrects the first, and was known two days later; the third is of the future for most.
        await ImportAsync(
            "told",
            "since,known,who,balance,place",
            "2025-03-05,2025-03-05,7,100,Bern",
            "2025-03-05,2025-03-11,7,90,Bern",
            "2025-04-20,2025-04-21,7,50,Oslo",
            "2025-03-01,2025-03-02,8,5,"
        );
        await SaveAsync(
            "told",
            "{ dataset: told, keys: [who], time: since, available_at: known, ttl: 30d }"
        );
        var set = await WriteAsync(
            "set.yaml",
            "{ dataset: asked, time: at, output: asked-then, features: [{ view: told, prefix: their_ }] }"
        );

        var made = (await Silo.Oml("task", "create", "training-set", set, "--follow")).Done();
        Assert.Contains(
            "View told@1 (dataset told@1): 50 % of the rows have values, 33.3 % have no value available at their timestamp, 16.7 % have only expired values.",
            made.Out + made.Error
        );

        var rows = (await Silo.Oml("dataset", "rows", "asked-then", "--limit", "20", "--json"))
            .Done()
            .Json;
        Assert.Equal(
            new Dictionary<string, (string?, string?)>
            {
                ["early"] = (null, null),
                ["first"] = ("100", "Bern"),
                ["corrected"] = ("90", "Bern"),
                ["old"] = (null, null),
                ["another"] = ("5", null),
                ["nobody"] = (null, null),
            },
            rows.GetProperty("rows")
                .EnumerateArray()
                .Select(row => row.GetProperty("values"))
                .ToDictionary(
                    row => row.GetProperty("answer").GetString()!,
                    row => (Text(row, "their_balance"), Text(row, "their_place"))
                )
        );

        // An identical request reuses the result and names its source.
        var again = (await Silo.Oml("task", "create", "training-set", set, "--follow")).Done();
        Assert.Contains("asked-then@1", again.Out + again.Error);
        var lineage = (await Silo.Oml("lineage", "show", "data", "asked-then@1")).Done().Out;
        Assert.Contains("data/told@1", lineage);
        Assert.Contains("feature/told@1", lineage);
    }

    [Fact]
    public async Task A_model_trained_with_features_predicts_from_keys_through_every_API()
    {
        var random = new Random(5);
        var people = Enumerable.Range(0, 40).Select(i => (Id: i, Score: i % 10)).ToList();
        await ImportAsync(
            "scores",
            ["id,day,score", .. people.Select(p => $"{p.Id},2025-01-01,{p.Score}")]
        );
        await ImportAsync(
            "visits",
            [
                "id,day,hours,bought",
                .. Enumerable
                    .Range(0, 400)
                    .Select(_ => people[random.Next(people.Count)])
                    .Select(p =>
                        $"{p.Id},2025-02-0{1 + random.Next(9)},{random.Next(5)},{(p.Score > 4 ? "yes" : "no")}"
                    ),
            ]
        );
        await SaveAsync("scores", "{ dataset: scores, keys: [id], time: day }");
        await SaveAsync(
            "double",
            "{ view: scores, features: [{ name: twice, value: score * 2 }] }"
        );
        var config = await WriteAsync(
            "buyers.yaml",
            """
            model: buyers
            dataset: visits
            time: day
            features: [scores, double]
            input_features: { except: [id, day] }
            output_features: [{ name: bought, type: binary }]
            """
        );
        (await Silo.Oml("train", config, "--follow")).Done();

        var named = (
            await Silo.Oml("predict", "buyers", "--row", "id=9", "hours=1", "--json")
        ).Done();
        Assert.Contains("\"label\":\"true\"", named.Out.Replace(" ", ""));
        var keyless = (await Silo.Oml("predict", "buyers", "--row", "hours=1")).Done();
        Assert.Contains("missing entity key 'id'", keyless.Out + keyless.Error);
        var body = new
        {
            instances = new object[]
            {
                new { id = 9, hours = 1 },
                new { id = 20, hours = 1 },
                new
                {
                    id = 20,
                    hours = 1,
                    score = 9,
                    twice = 18,
                },
            },
        };
        var json = await PostAsync("/api/v1/models/buyers/predict", body);
        Assert.Equal(
            ["true", "false", "true"],
            json.GetProperty("predictions")
                .EnumerateArray()
                .Select(p => p.GetProperty("label").GetString())
        );
        Assert.True(json.GetProperty("featureSnapshot").GetInt64() > 0);

        var tensors = await PostAsync(
            "/v2/models/buyers/infer",
            new
            {
                inputs = new object[]
                {
                    new
                    {
                        name = "id",
                        datatype = "BYTES",
                        shape = new[] { 2, 1 },
                        data = new[] { "9", "20" },
                    },
                    new
                    {
                        name = "hours",
                        datatype = "FP32",
                        shape = new[] { 2, 1 },
                        data = new[] { 1, 1 },
                    },
                },
            }
        );
        Assert.Equal([true, false], Labels(tensors));
        Assert.True(
            tensors.GetProperty("parameters").GetProperty("feature_snapshot").GetInt64() > 0
        );

        var file = await WriteAsync("visitors.csv", "id,hours\n9,1\n20,1\n");
        var scored = (await Silo.Oml("predict", "buyers", "--file", file)).Done().Out;
        Assert.Contains("9,1,true", scored);
        Assert.Contains("20,1,false", scored);

        using var host = await ConnectAsync();
        var grains = host.Services.GetRequiredService<IGrainFactory>();
        using var grpc = InferenceClient.OverGrpc(
            new OrleansMlClientOptions { Endpoints = [Silo.GrpcAddress] }
        );
        foreach (var client in new IInferenceClient[] { InferenceClient.OverGrains(grains), grpc })
        {
            var answer = await client.InferAsync(
                "buyers",
                new InferenceRequest
                {
                    Inputs =
                    [
                        Tensor("id", "INT64", BitConverter.GetBytes(9L)),
                        Tensor("hours", "FP32", BitConverter.GetBytes(1f)),
                    ],
                },
                cancellationToken: Token
            );
            Assert.Equal(1, answer.Outputs.First(output => output.Name == "bought").Data.Span[0]);
        }
        var read = await grains
            .GetGrain<IFeatureViewGrain>("scores")
            .ReadAsync(
                new FeatureRequest
                {
                    Features = ["scores:score", "double"],
                    Rows =
                    [
                        new Dictionary<string, string> { ["id"] = "9" },
                        new Dictionary<string, string> { ["id"] = "99" },
                    ],
                },
                Token
            );
        Assert.Equal(
            [
                ["9", "18"],
                [null, null],
            ],
            read.Rows
        );

        // A view in use cannot be deleted.
        var rejected = (await Silo.Oml("feature-view", "delete", "scores")).Ended(4);
        Assert.Contains("cannot be deleted because it is used by model buyers@1", rejected.Error);
    }

    [Fact]
    public async Task Feast_clients_get_the_same_responses_as_from_a_Feast_server()
    {
        await ImportAsync(
            "drivers",
            "driver_id,event_timestamp,conv_rate,city",
            "1001,2025-01-01,0.5,Oslo",
            "1002,2025-01-01,,Bern"
        );
        await SaveAsync(
            "driver_stats",
            "{ dataset: drivers, keys: [driver_id], time: event_timestamp }"
        );
        var answer = await PostAsync(
            "/get-online-features",
            new
            {
                features = new[] { "driver_stats:conv_rate", "driver_stats:city" },
                entities = new { driver_id = new[] { 1001, 1002, 7 } },
            }
        );
        Assert.Equal(
            ["driver_id", "conv_rate", "city"],
            answer
                .GetProperty("metadata")
                .GetProperty("feature_names")
                .EnumerateArray()
                .Select(n => n.GetString())
        );
        var rates = answer.GetProperty("results")[1];
        Assert.Equal("[0.5,null,null]", rates.GetProperty("values").GetRawText());
        Assert.Equal(
            "[\"PRESENT\",\"NULL_VALUE\",\"NOT_FOUND\"]",
            rates.GetProperty("statuses").GetRawText()
        );
        Assert.StartsWith(
            "2025-01-01T00:00:00",
            rates.GetProperty("event_timestamps")[0].GetString()
        );
    }

    [Fact]
    public async Task Invalid_feature_requests_are_rejected_immediately_with_the_cause()
    {
        await ImportAsync(
            "marks",
            "day,who,mark,name",
            "2025-03-01,7,1.5,Ann",
            "2025-03-02,8,2.5,Bob"
        );
        foreach (
            var (view, expected) in new[]
            {
                ("{ dataset: marks, keys: [whom], time: day }", "'whom'; did you mean 'who'?"),
                (
                    "{ dataset: marks, keys: [who], time: mark }",
                    "'mark' of marks@1 holds floating-point numbers"
                ),
                ("{ dataset: marks, keys: [mark], time: day }", "cannot be used as entity keys"),
                (
                    "{ dataset: marks, keys: [who], time: day, features: [{ name: n, value: name, aggregation: sum }] }",
                    "'n' cannot compute the sum of strings"
                ),
                (
                    "{ dataset: marks, keys: [who], time: day, features: [{ name: n, value: avg(mark) }] }",
                    "'n' is invalid: avg() aggregates several rows"
                ),
                (
                    "{ dataset: marks, topic: x, view: y, keys: [who] }",
                    "expected exactly one source"
                ),
                ("{ dataset: mark, keys: [who], time: day }", "Dataset mark@latest was not found"),
                (
                    "{ dataset: marks, keys: [who], time: day, ttl: soon }",
                    "expected a duration such as 90s, 15m, 12h or 7d"
                ),
            }
        )
        {
            var rejected = await Silo.Oml(
                "feature-view",
                "create",
                "wrong",
                await WriteAsync("wrong.yaml", view)
            );
            Assert.NotEqual(0, rejected.Code);
            Assert.Contains(expected, rejected.Error);
        }
        Assert.Equal(
            HttpStatusCode.NotFound,
            (await Silo.Http.GetAsync("/api/v1/features/wrong", Token)).StatusCode
        );
    }

    private async Task<IHost> ConnectAsync()
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.UseOrleansClient(client =>
            client.UseLocalhostClustering(Silo.OrleansPort, serviceId: "oml", clusterId: "oml")
        );
        var host = builder.Build();
        await host.StartAsync(Token);
        return host;
    }

    private static InferenceTensor Tensor(string name, string datatype, byte[] data) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [1, 1],
            Data = data,
        };

    private static IEnumerable<bool> Labels(JsonElement answer) =>
        answer
            .GetProperty("outputs")
            .EnumerateArray()
            .First(output => output.GetProperty("name").GetString() == "bought")
            .GetProperty("data")
            .EnumerateArray()
            .Select(value => value.GetBoolean());

    private static string? Text(JsonElement row, string column) =>
        row.TryGetProperty(column, out var value) && value.ValueKind is not JsonValueKind.Null
            ? value.ToString()
            : null;
}
