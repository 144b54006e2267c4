using System.Text.Json;

namespace OrleansMl.Cases.Tests.Features;

/// <summary>Events that correct earlier rows, or that do not fit their dataset's column types.</summary>
public sealed class TopicConversionTests(CasesSilo silo) : FeatureCases(silo)
{
    [Fact]
    public async Task Fractions_Unix_times_text_keys_and_empty_availability_times_are_converted()
    {
        (await Silo.Oml("topic", "create", "w-stock-news")).Done();
        await SaveCaseAsync("w-stock", "edges/stock.csv", "edges/stock.yaml", "stock");
        var events = CasesSilo.File("edges/stock.jsonl");

        (await Silo.Oml("topic", "publish", "w-stock-news", "--file", events)).Done();
        var published = (await Silo.Oml("feature-view", "publish", "w-stock")).Done();

        Assert.DoesNotContain("note:", published.Out);
        List<string> prices = [];
        foreach (var item in new[] { "7", "8", "9", "10", "11", "12", "B7" })
            prices.Add(await ReadAsync("w-stock", $"item={item}"));
        Assert.Equal(["12.5", "21", "31", "41", "50", "60", "70"], prices);
    }

    [Fact]
    public async Task Corrections_and_wider_values_take_effect_without_a_manual_publish()
    {
        await ImportAsync(
            "w-tills",
            "shop,day,booked,status,amount",
            "north,2025-03-01,2025-03-01,paid,100",
            "north,2025-03-02,2025-03-02,paid,900"
        );
        (await Silo.Oml("topic", "create", "w-tills")).Done();
        await SaveAsync(
            "w-tills",
            """
            { dataset: w-tills, topic: w-tills, keys: [shop], time: day, available_at: booked, corrections: true, where: status = 'paid',
              features: [amount, { name: total, value: amount, aggregation: sum }] }
            """
        );
        Assert.Equal("900 1000", await ReadAsync("w-tills", "shop=north"));

        await CorrectAsync("2025-03-02", "2025-03-05", "void", 900);
        await UntilAsync(() => ReadAsync("w-tills", "shop=north"), read => read == "100 100");
        Assert.Equal("900 1000", await ReadAsync("w-tills", "shop=north", "--at", "2025-03-04"));

        await CorrectAsync("2025-03-01", "2025-03-06", "paid", 99.5);
        await UntilAsync(() => ReadAsync("w-tills", "shop=north"), read => read == "99.5 99.5");

        Task CorrectAsync(string day, string booked, string status, double amount) =>
            PublishAsync(
                "w-tills",
                JsonSerializer.Serialize(
                    new
                    {
                        shop = "north",
                        day,
                        booked,
                        status,
                        amount,
                    }
                )
            );
    }

    [Fact]
    public async Task Unusable_events_are_counted_with_their_reason_and_do_not_block_later_ones()
    {
        await ImportAsync("w-meters", "meter,day,code,litres", "1,2025-03-01,a1,1.5");
        (await Silo.Oml("topic", "create", "w-meters")).Done();
        await SaveAsync(
            "w-meters",
            """
            { dataset: w-meters, topic: w-meters, keys: [meter], time: day, available_at: day,
              features: [litres, { name: number, value: "CAST(substr(code, 2) AS INTEGER)" }] }
            """
        );

        await PublishAsync("w-meters", """{"day":"2025-03-02","litres":2}""");
        await PublishAsync("w-meters", """{"meter":1,"day":20250302,"litres":3}""");
        await PublishAsync("w-meters", """{"meter":2,"day":"2025-03-02","litres":"<b>"}""");
        (await Silo.Oml("feature-view", "publish", "w-meters")).Done();
        await PublishAsync("w-meters", """{"meter":3,"day":"2025-03-02","litres":"n/a"}""");
        await PublishAsync("w-meters", """{"meter":1,"day":"2025-03-03","code":"abc"}""");
        await PublishAsync("w-meters", """{"meter":1,"day":"2025-03-04","code":"a4","litres":4}""");

        string[] outputs =
        [
            (await Silo.Oml("feature-view", "publish", "w-meters")).Done().Out,
            (await Silo.Oml("feature-view", "show", "w-meters")).Done().Out,
        ];
        Assert.All(outputs, output =>
        {
            Assert.Contains("'available_at' is set to the event time column 'day'", output);
            Assert.Contains("1 row skipped: the key ('meter') is empty", output);
            Assert.Contains("1 row skipped: the event time ('day') is empty", output);
            Assert.Contains("1 row skipped: an expression failed", output);
            Assert.Contains("expected type date, got 20250302", output);
            Assert.Contains("Column 'litres' was treated as missing in 2 events", output);
        });
        Assert.Equal("4 4", await ReadAsync("w-meters", "meter=1"));

        var page = await Silo.Http.GetStringAsync("/console/features/w-meters", Token);
        Assert.Contains("expected type number, got &quot;&lt;b&gt;&quot;", page);
        await UntilAsync(
            () => Silo.Http.GetStringAsync("/metrics", Token),
            metrics =>
                metrics
                    .Split('\n')
                    .Any(line =>
                        line.StartsWith("oml_features_unusable", StringComparison.Ordinal)
                        && line.Contains("view=\"w-meters\"", StringComparison.Ordinal)
                        && line.Contains("reason=\"unreadable_value\"", StringComparison.Ordinal)
                        && line.Split(' ')[1] == "3"
                    )
        );
    }

    private async Task PublishAsync(string topic, string data) =>
        (await Silo.Oml("topic", "publish", topic, "--data", data)).Done();
}
