namespace OrleansMl.Cases.Tests.Features;

public sealed class SqlExpressionTests(CasesSilo silo) : FeatureCases(silo)
{
    [Fact]
    public async Task Features_are_computed_with_the_types_of_their_columns()
    {
        await ImportOrdersAsync("sql-orders");
        await SaveAsync("sql-orders", await ViewAsync("orders.yaml", "sql-orders"));
        await SaveAsync(
            "sql-sizes",
            "{ view: sql-orders, features: [{ name: size, value: \"iif(days > 5, 'slow', 'fast')\" }] }"
        );

        var read = await PostAsync(
            "/api/v1/features/read",
            new
            {
                features = new[] { "sql-orders", "sql-sizes" },
                rows = new[] { "ann", "bob", "cy" }.Select(customer => new { customer }),
            }
        );

        Assert.Equal(
            [
                """{"days":10,"after_noon":false,"is_express":true,"berlin":false,"size":"slow"}""",
                """{"days":3,"after_noon":true,"is_express":false,"berlin":true,"size":"fast"}""",
                """{"days":1,"after_noon":true,"is_express":true,"berlin":false,"size":"fast"}""",
            ],
            read.GetProperty("rows").EnumerateArray().Select(row => row.GetRawText())
        );
    }

    [Fact]
    public async Task A_misspelled_column_in_double_quotes_is_rejected_with_the_nearest_name()
    {
        await ImportOrdersAsync("sql-misspelt");
        var view = await WriteAsync(
            "sql-misspelt.yaml",
            await ViewAsync("orders-misspelt.yaml", "sql-misspelt")
        );

        var saved = await Silo.Oml("feature-view", "create", "sql-misspelt", view);
        var expected = await Silo.Oml(
            "dataset",
            "expect",
            "sql-misspelt",
            "--set",
            CasesSilo.File("edges/orders-expected.yaml")
        );

        Assert.All([saved, expected], run =>
        {
            Assert.NotEqual(0, run.Code);
            Assert.Contains("no column 'net wieght'; did you mean 'net weight'?", run.Error);
        });
    }

    [Fact]
    public async Task A_condition_on_a_date_difference_blocks_the_order_that_took_67_days()
    {
        await ImportOrdersAsync("sql-slow");
        var expectations = await WriteAsync(
            "sql-slow.yaml",
            "conditions: [delivered - ordered <= 15]"
        );
        (await Silo.Oml("dataset", "expect", "sql-slow", "--set", expectations)).Done();

        var appended = await Silo.Oml(
            "dataset",
            "append",
            "sql-slow",
            CasesSilo.File("edges/orders-more.csv")
        );

        Assert.NotEqual(0, appended.Code);
        Assert.Contains("delivered - ordered <= 15", appended.Out + appended.Error);
    }

    [Fact]
    public async Task Slices_are_checked_at_submission_and_compare_timestamps_by_time()
    {
        await ImportAsync(
            "sql-slices",
            [
                "at,x,y",
                .. Enumerable
                    .Range(0, 60)
                    .Select(i => $"2025-03-01 {i % 20:00}:30:00,{i},{i * 2.5}"),
            ]
        );
        var config =
            "{ model: sql-slices, dataset: sql-slices, input_features: [{ name: x, type: number }], output_features: [{ name: y, type: number }] }";
        (await Silo.Oml("train", await WriteAsync("sql-slices.yaml", config), "--follow")).Done();

        var rejected = await EvaluateAsync("at > 12");
        var evaluated = await EvaluateAsync("at > '2025-03-01T12:00:00'", "--follow", "--json");

        Assert.NotEqual(0, rejected.Code);
        Assert.Contains(
            "'afternoon' is invalid: '>' cannot combine TIMESTAMP and INTEGER",
            rejected.Error
        );
        var slices = evaluated.Done().Json.GetProperty("result").GetProperty("slices");
        Assert.Equal(
            [60, 24],
            slices.EnumerateArray().Select(slice => slice.GetProperty("rows").GetInt32())
        );

        async Task<OmlRun> EvaluateAsync(string slice, params string[] options)
        {
            var document =
                $"{{ model: sql-slices, split: all, slices: {{ afternoon: \"{slice}\" }} }}";
            return await Silo.Oml([
                "task",
                "create",
                "evaluate",
                await WriteAsync("sql-evaluate.yaml", document),
                .. options,
            ]);
        }
    }

    private static async Task<string> ViewAsync(string file, string dataset) =>
        (await File.ReadAllTextAsync(CasesSilo.File($"edges/{file}"), Token)).Replace(
            "dataset: orders",
            $"dataset: {dataset}"
        );

    private async Task ImportOrdersAsync(string name) =>
        (await Silo.Oml("dataset", "import", name, CasesSilo.File("edges/orders.csv"))).Done();
}
