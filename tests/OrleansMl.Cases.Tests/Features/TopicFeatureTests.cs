using System.Net.Http.Json;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Features;

public sealed class TopicFeatureTests(CasesSilo silo) : FeatureCases(silo)
{
    [Fact]
    public async Task Events_are_combined_with_a_table_and_an_alert_reports_when_none_arrive()
    {
        await ImportAsync("meters", "day,meter,litres,note", "2025-01-01,7,1.5,first");
        (await Silo.Oml("topic", "create", "readings")).Done();
        const string View =
            "dataset: meters, topic: readings, keys: [meter], time: day, available_at: day";
        await SaveAsync("meters", $"{{ {View} }}");
        const string Note = "größer \"<b>\"\n\\ \u0001";
        await PostAsync(
            "/api/v1/topics/readings/events",
            new
            {
                events = new[]
                {
                    new
                    {
                        id = "r-1",
                        data = new
                        {
                            day = "2025-02-01",
                            meter = 7,
                            litres = 0.1 + 0.2,
                            note = Note,
                        },
                    },
                },
            }
        );
        var row = await UntilAsync(
            async () =>
                (
                    await PostAsync(
                        "/api/v1/features/read",
                        new { features = new[] { "meters" }, rows = new[] { new { meter = 7 } } }
                    )
                ).GetProperty("rows")[0],
            row => row.GetProperty("note").GetString() != "first"
        );
        Assert.Equal(Note, row.GetProperty("note").GetString());
        Assert.Equal(0.1 + 0.2, row.GetProperty("litres").GetDouble());

        await SaveAsync("meters", $"{{ {View}, stale_after: 30d }}");
        var alerts = await UntilAsync(
            () => Silo.Http.GetStringAsync("/api/v1/topics/alerts/events?from=earliest", Token),
            text => text.Contains("meters@1", StringComparison.Ordinal)
        );
        Assert.Contains("alert.raised", alerts);
        Assert.Contains(
            "stale since",
            (await Silo.Oml("feature-view", "show", "meters")).Done().Out
        );
    }

    [Fact]
    public async Task The_last_event_of_a_batch_is_the_newest()
    {
        (await Silo.Oml("topic", "create", "batched-stock")).Done();
        string[] states = ["c", "d", "a", "b"];
        await PostAsync(
            "/api/v1/topics/batched-stock/events",
            new { events = states.Select(state => new { data = new { item = 1, state } }) }
        );

        await SaveAsync("batched-stock", "{ topic: batched-stock, keys: [item] }");

        Assert.Equal("\"b\"", await ReadAsync("batched-stock", "item=1"));
    }

    [Fact]
    public async Task A_low_volume_topic_creates_few_files_and_versions()
    {
        const int Times = 14;
        (await Silo.Oml("topic", "create", "steps")).Done();
        for (var i = 0; i < Times; i++)
        {
            await PostAsync(
                "/api/v1/topics/steps/events",
                new { events = new[] { new { id = $"s-{i}", data = new { who = 1, step = i } } } }
            );
            if (i == 0)
                await SaveAsync(
                    "steps",
                    "{ topic: steps, keys: [who], features: [{ name: all, value: step, aggregation: sum }, { name: n, aggregation: count }] }"
                );
            else
                (await Silo.Oml("feature-view", "publish", "steps")).Done();
        }
        var dataset = (await Silo.Oml("dataset", "show", "steps", "--json")).Done().Json;
        Assert.Equal(Times, dataset.GetProperty("rows").GetInt32());
        Assert.Equal(1, dataset.GetProperty("shards").GetArrayLength());
        var versions = await Silo.Http.GetFromJsonAsync<JsonElement>(
            "/api/v1/datasets/steps",
            Token
        );
        Assert.InRange(versions.GetProperty("versions").GetArrayLength(), 2, 11);
        var read = (await Silo.Oml("feature-view", "read", "steps", "who=1", "--json")).Done().Json;
        Assert.Equal(
            Times * (Times - 1) / 2,
            read.GetProperty("rows")[0].GetProperty("all").GetInt32()
        );

        var shown = (await Silo.Oml("feature-view", "show", "steps")).Done().Out;
        Assert.Contains("count of events", shown);
        Assert.Contains("exclude events received since this snapshot", shown);

        // The dataset cannot be deleted while a view serves from it.
        Assert.Contains("feature/steps@1", (await Silo.Oml("dataset", "delete", "steps")).Error);
        (await Silo.Oml("feature-view", "delete", "steps")).Done();
        (await Silo.Oml("dataset", "delete", "steps")).Done();
    }
}
