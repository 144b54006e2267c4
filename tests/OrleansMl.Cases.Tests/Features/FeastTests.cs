using System.Net;
using System.Text;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Features;

/// <summary>The expected JSON follows feature_server.py, proto_json.py and utils.py of Feast 0.59.</summary>
public sealed class FeastTests(CasesSilo silo) : FeatureCases(silo)
{
    [Fact]
    public async Task Values_have_the_JSON_types_of_Feast_and_an_entity_name_works_as_key()
    {
        await SaveDriversAsync("feast-types");

        var response = await ReadOnlineAsync(
            """{"feature_service":"feast-types","entities":{"driver":[1001,1002,7],"unused":[1,2,3]}}"""
        );

        Assert.Equal(
            new Dictionary<string, string>
            {
                ["driver_id"] = "[1001,1002,7]",
                ["rate"] = "[2.0,0.5,null]",
                ["trips"] = "[3,4,null]",
                ["joined"] = "[1709294400,-1,null]",
                ["embedding"] = "[[1.0,0.1],[-2.5,3.0],null]",
            },
            response
        );
    }

    [Fact]
    public async Task An_array_feature_is_read_online_and_by_SQL_but_stays_out_of_training_sets_by_default()
    {
        await SaveDriversAsync("feast-arrays");
        await SaveAsync(
            "feast-first",
            "{ view: feast-arrays, features: [embedding, { name: first, value: \"json_extract(embedding, '$[0]')\" }] }"
        );
        await ImportAsync("feast-rides", "driver_id,at", "1002,2025-02-01");

        var read = await PostAsync(
            "/api/v1/features/read",
            new { features = new[] { "feast-first" }, rows = new[] { new { driver_id = 1002 } } }
        );
        var joined = await JoinAsync("feast-arrays");
        var rejected = await JoinAsync("{ view: feast-first, columns: [embedding] }");

        Assert.Equal(
            """{"embedding":[-2.5,3.0],"first":-2.5}""",
            read.GetProperty("rows")[0].GetRawText()
        );
        joined.Done();
        var rows = (await Silo.Oml("dataset", "rows", "feast-joined")).Done().Out;
        Assert.Contains("rate", rows);
        Assert.DoesNotContain("embedding", rows);
        Assert.Contains("cannot be joined to a dataset", rejected.Error);

        async Task<OmlRun> JoinAsync(string features) =>
            await Silo.Oml(
                "task",
                "create",
                "training-set",
                await WriteAsync(
                    "feast-set.yaml",
                    $"{{ dataset: feast-rides, time: at, output: feast-joined, features: [{features}] }}"
                ),
                "--follow"
            );
    }

    [Fact]
    public async Task A_view_with_a_topic_rejects_an_array_feature()
    {
        await SaveDriversAsync("feast-stream");
        (await Silo.Oml("topic", "create", "feast-stream")).Done();
        var view = await WriteAsync(
            "feast-stream.yaml",
            "{ dataset: feast-stream, topic: feast-stream, keys: [driver_id], time: event_timestamp, available_at: joined, features: [embedding] }"
        );

        var saved = await Silo.Oml("feature-view", "create", "feast-streamed", view);

        Assert.Contains("not supported in a feature view that reads a topic", saved.Error);
    }

    [Fact]
    public async Task A_model_is_the_feature_service_of_its_features()
    {
        await SaveDriversAsync("feast-service");
        await ImportAsync(
            "feast-fares",
            [
                "driver_id,at,km,fare",
                .. Enumerable
                    .Range(0, 60)
                    .Select(i => $"{1001 + (i % 2)},2025-02-01,{i},{i * 2.5}"),
            ]
        );
        var config = await WriteAsync(
            "feast-fare.yaml",
            """
            model: feast-fare
            dataset: feast-fares
            time: at
            features: [{ view: feast-service, columns: [rate] }]
            input_features: { except: [driver_id, at] }
            output_features: [{ name: fare, type: number }]
            """
        );
        (await Silo.Oml("train", config, "--follow")).Done();

        var response = await ReadOnlineAsync(
            """{"feature_service":"feast-fare","full_feature_names":true,"entities":{"driver_id":[1001]}}"""
        );

        Assert.Equal(
            new Dictionary<string, string>
            {
                ["driver_id"] = "[1001]",
                ["feast-service__rate"] = "[2.0]",
            },
            response
        );
    }

    [Fact]
    public async Task A_malformed_request_is_a_client_error_with_its_cause()
    {
        await SaveDriversAsync("feast-errors");
        (string Body, HttpStatusCode Status, string Cause)[] cases =
        [
            (
                """{"features":["feast-errors"],"entities":{"driver_id":null}}""",
                HttpStatusCode.BadRequest,
                "list of values for 'driver_id'"
            ),
            (
                """{"features":["feast-errors"],"entities":null}""",
                HttpStatusCode.BadRequest,
                "entities: expected an object"
            ),
            (
                """{"features":null,"entities":{"driver_id":[1]}}""",
                HttpStatusCode.BadRequest,
                "features: expected a list"
            ),
            (
                """{"features":[null],"entities":{"driver_id":[1]}}""",
                HttpStatusCode.BadRequest,
                "features: expected a list"
            ),
            (
                """{"features":["feast-errors"],"entities":{"driver_id":7}}""",
                HttpStatusCode.BadRequest,
                "driver_id"
            ),
            (
                """{"features":["feast-errors"],"entities":{"rider":[1]}}""",
                HttpStatusCode.BadRequest,
                "expected the key 'driver_id'"
            ),
            (
                """{"feature_service":"feast-none","entities":{"driver_id":[1]}}""",
                HttpStatusCode.NotFound,
                "is neither a feature view nor a model"
            ),
        ];

        foreach (var (body, status, cause) in cases)
        {
            var (actual, response) = await SendAsync(body);
            Assert.Equal((body, status), (body, actual));
            Assert.Contains(cause, response.GetProperty("error").GetString());
        }
    }

    private async Task SaveDriversAsync(string name)
    {
        (
            await Silo.Oml("dataset", "import", name, CasesSilo.File("more/feast-drivers.parquet"))
        ).Done();
        await SaveAsync(name, $"{{ dataset: {name}, keys: [driver_id], time: event_timestamp }}");
    }

    private async Task<Dictionary<string, string>> ReadOnlineAsync(string body)
    {
        var (status, response) = await SendAsync(body);
        Assert.True(status is HttpStatusCode.OK, response.GetRawText());

        var names = response.GetProperty("metadata").GetProperty("feature_names").EnumerateArray();
        return names
            .Zip(response.GetProperty("results").EnumerateArray())
            .ToDictionary(
                pair => pair.First.GetString()!,
                pair => pair.Second.GetProperty("values").GetRawText()
            );
    }

    private async Task<(HttpStatusCode, JsonElement)> SendAsync(string body)
    {
        using var content = new StringContent(body, Encoding.UTF8, "application/json");
        using var response = await Silo.Http.PostAsync("/get-online-features", content, Token);
        return (
            response.StatusCode,
            JsonElement.Parse(await response.Content.ReadAsStringAsync(Token))
        );
    }
}
