using System.Text.Json;
using System.Text.RegularExpressions;

namespace OrleansMl.Cases.Tests.Features;

/// <summary>Corrections, expiry, a row's own event and static lookup tables, from the command line.</summary>
public sealed class WindowTests(CasesSilo silo) : FeatureCases(silo)
{
    [Fact]
    public async Task A_correction_replaces_its_row_in_every_aggregate_and_the_ttl_ends_sums()
    {
        await SaveCaseAsync("w-sales", "edges/sales.csv", "edges/sales.yaml", "sales");
        await SaveAsync("w-ttl", await ReadCaseAsync("edges/sales-valid.yaml", "sales", "w-sales"));

        Assert.Equal(
            "900 1000 900 2",
            await ReadAsync("w-sales", "shop=north", "--at", "2025-03-04")
        );
        Assert.Equal(
            "90 190 100 2",
            await ReadAsync("w-sales", "shop=north", "--at", "2025-03-06")
        );
        Assert.Equal("null null null 0", await ReadAsync("w-sales", "shop=west"));
        Assert.Equal("null null", await ReadAsync("w-ttl", "shop=south"));
        Assert.Contains(
            "1 row replaced by later corrections",
            (await Silo.Oml("feature-view", "show", "w-sales")).Done().Out
        );
    }

    [Theory]
    [InlineData("w-hour", "corrections: true,", "3")]
    [InlineData("w-hour-id", "event_id: [hour],", "1")]
    [InlineData("w-hour-all", "", "4")]
    public async Task Events_that_share_key_and_time_count_unless_they_have_the_same_identity(
        string name,
        string option,
        string count
    )
    {
        await ImportAsync(
            name,
            "origin,hour,landed,flight,delay",
            "JFK,2025-03-01 08:00,2025-03-01 10:00,11,5",
            "JFK,2025-03-01 08:00,2025-03-01 11:00,12,7",
            "JFK,2025-03-01 08:00,2025-03-01 11:00,13,7",
            "JFK,2025-03-01 08:00,2025-03-01 12:00,11,6"
        );
        await SaveAsync(
            name,
            $"{{ dataset: {name}, keys: [origin], time: hour, available_at: landed, {option} features: [{{ name: delay, aggregation: count }}] }}"
        );

        Assert.Equal(count, await ReadAsync(name, "origin=JFK"));
    }

    [Fact]
    public async Task Random_labels_cannot_be_predicted_from_a_window_over_them()
    {
        const string Folder = "projects/05-window-counts-own-row";
        await SaveCaseAsync("w-c5", $"{Folder}/t.csv", $"{Folder}/view.yaml", "c5");
        var config = await ReadCaseAsync($"{Folder}/train.yaml", "c5", "w-c5");

        var path = await WriteAsync("w-c5.yaml", config);
        (await Silo.Oml("train", path, "--follow", "--run-id", "w-c5")).Done();

        var run = await Silo.Http.GetStringAsync("/api/v1/runs/w-c5", Token);
        Assert.All(Scores(run, "roc_auc"), auc => Assert.InRange(auc, 0.35, 0.65));

        // The evaluation leaves each row's own event out too, or its features and its loss would differ from those of the run.
        var evaluation = await Silo.Oml(
            "model",
            "evaluate",
            "w-c5",
            "--dataset",
            "w-c5",
            "--split",
            "test",
            "--json"
        );
        Assert.All(Scores(evaluation.Done().Out, "log_?loss"), loss =>
            Assert.Contains(Scores(run, "log_loss"), other => Math.Abs(loss - other) < 1e-5)
        );
    }

    [Theory]
    [InlineData("w-own", "w-own")]
    [InlineData("w-history", "w-copy")]
    public async Task A_row_sees_neither_its_own_event_nor_others_of_the_same_time(
        string table,
        string rows
    )
    {
        foreach (var name in new[] { table, rows }.Distinct())
            await ImportAsync(
                name,
                "card,at,scored,loss",
                "a,2025-03-01,2025-03-01,2",
                "a,2025-03-02,2025-03-02,4",
                "a,2025-03-02,2025-03-03,8",
                "a,2025-03-04,2025-03-04,16"
            );
        await SaveAsync(
            table,
            $$"""
            { dataset: {{table}}, keys: [card], time: at, features: [{ name: previous, value: loss },
              { name: total, value: loss, aggregation: sum }, { name: settled, value: loss, aggregation: sum, gap: 3d }] }
            """
        );

        var joined = await JoinAsync(rows, $"time: scored, features: [{table}]");

        Assert.Equal(["", "2", "2", "8"], Column(joined, "previous"));
        Assert.Equal(["", "2", "2", "14"], Column(joined, "total"));
        Assert.Equal(["", "", "", "2"], Column(joined, "settled"));
    }

    [Fact]
    public async Task An_empty_availability_time_is_the_event_time()
    {
        const string Folder = "projects/11-empty-known";
        await SaveCaseAsync("w-c11f", $"{Folder}/f.csv", $"{Folder}/view.yaml", "c11f");
        (await Silo.Oml("dataset", "import", "w-c11", CasesSilo.File($"{Folder}/rows.csv"))).Done();

        Assert.Equal(
            ["11"],
            Column(await JoinAsync("w-c11", "time: time, features: [w-c11f]"), "v")
        );
    }

    [Fact]
    public async Task A_static_table_is_joined_with_or_without_a_time_column()
    {
        const string Folder = "projects/12-view-without-time";
        await SaveCaseAsync("w-c12", $"{Folder}/t.csv", $"{Folder}/view.yaml", "c12");
        await ImportAsync("w-trips", "id,day", "b,1960-01-01", "z,2025-01-02", "a,");
        await ImportAsync("w-fuel", "id,day,fuel", "z,2025-01-01,3", "z,2025-01-03,4");
        await SaveAsync("w-fuel", "{ dataset: w-fuel, keys: [id], time: day }");

        var alone = await JoinAsync("w-trips", "features: [w-c12]");
        var mixed = await JoinAsync("w-trips", "time: day, features: [w-c12, w-fuel]");

        Assert.Equal("100", await ReadAsync("w-c12", "id=a"));
        Assert.Equal(["200", "", "100"], Column(alone, "seats"));
        Assert.Equal(["200", "", "100"], Column(mixed, "seats"));
        Assert.Equal(["", "3", ""], Column(mixed, "fuel"));
    }

    [Fact]
    public async Task A_static_table_reports_duplicate_keys_and_cannot_be_joined_to_itself()
    {
        await ImportAsync("w-planes", "id,seats", "a,100", "a,120");
        await SaveAsync("w-planes", "{ dataset: w-planes, keys: [id] }");
        var set = await WriteAsync(
            "w-planes-set.yaml",
            "{ dataset: w-planes, features: [{ view: w-planes, prefix: x_ }], output: w-planes-out }"
        );

        Assert.Equal("120", await ReadAsync("w-planes", "id=a"));
        Assert.Contains(
            "1 row hidden by a later row with the same key",
            (await Silo.Oml("feature-view", "publish", "w-planes")).Done().Out
        );
        Assert.Contains(
            "The join would leak each row's own label",
            (await Silo.Oml("task", "create", "training-set", set)).Error
        );
    }

    [Fact]
    public async Task A_training_row_with_a_text_key_finds_the_same_entity_as_an_online_read()
    {
        await ImportAsync("w-clients", "id,visits", "7,30", "12,40");
        await ImportAsync("w-visits", "id,paid", "007,5", "12.0,6", "guest,7");
        await SaveAsync("w-clients", "{ dataset: w-clients, keys: [id] }");

        var joined = await JoinAsync("w-visits", "features: [w-clients]");

        Assert.Equal("30", await ReadAsync("w-clients", "id=007"));
        Assert.Equal(["30", "40", ""], Column(joined, "visits"));
    }

    [Fact]
    public async Task Integer_keys_that_miss_text_keys_get_a_warning_about_leading_zeros()
    {
        await ImportAsync("w-cards", "id,visits", "007,30", "12,40", "guest,1");
        await ImportAsync("w-swipes", "id,paid", "7,5", "12,6");
        await SaveAsync("w-cards", "{ dataset: w-cards, keys: [id] }");
        var set = await WriteAsync(
            "w-swipes.yaml",
            "{ dataset: w-swipes, output: w-swipes-joined, features: [w-cards] }"
        );

        var run = (await Silo.Oml("task", "create", "training-set", set, "--follow")).Done();

        Assert.Contains(
            "the key 'id' holds integers in these rows but strings in the view. For 50 % of the rows",
            run.Out + run.Error
        );
    }

    [Fact]
    public async Task An_error_is_printed_once()
    {
        var view = await WriteAsync("w-wrong.yaml", "{ dataset: w-none, keys: [id], ttl: 1d }");

        var run = (await Silo.Oml("feature-view", "create", "w-wrong", view)).Ended(2);

        Assert.Equal(1, Regex.Count(run.Out + run.Error, "needs an event time"));
    }

    /// <summary>Finds every value of a metric in a JSON text, at any depth.</summary>
    private static List<double> Scores(string json, string metric)
    {
        var matches = Regex.Matches(json, $"\"{metric}\": ?([0-9.]+)", RegexOptions.IgnoreCase);
        Assert.NotEmpty(matches);
        return
        [
            .. matches.Select(match => JsonSerializer.Deserialize<double>(match.Groups[1].Value)),
        ];
    }

    private async Task<JsonElement> JoinAsync(string dataset, string keys)
    {
        var output = $"{dataset}-joined";
        var set = await WriteAsync(
            $"{output}.yaml",
            $"{{ dataset: {dataset}, {keys}, output: {output} }}"
        );
        (await Silo.Oml("task", "create", "training-set", set, "--follow")).Done();
        return (await Silo.Oml("dataset", "rows", output, "--json")).Done().Json;
    }

    private static IEnumerable<string> Column(JsonElement rows, string name) =>
        rows.GetProperty("rows")
            .EnumerateArray()
            .Select(row =>
                row.GetProperty("values").TryGetProperty(name, out var value) ? $"{value}" : ""
            );
}
