namespace OrleansMl.Cases.Tests.Datasets;

public sealed class WrittenExpectationsTests(CasesSilo silo)
{
    [Theory]
    [InlineData(
        "sorted",
        "sorted-grams",
        1,
        "'weight_kg' has 40 of 40 values outside the expected range (0 to 31.5)"
    )]
    [InlineData("vat", "vat-down", 1, "values outside the expected range (19 to 19)")]
    [InlineData("gaps", "gaps-more", 0, "4 rows")]
    public async Task Written_expectations_apply_to_any_column(
        string name,
        string more,
        int code,
        string text
    )
    {
        var dataset = $"written-{name}";
        (await silo.Oml("dataset", "import", dataset, Edge($"{name}.csv"))).Done();
        (
            await silo.Oml("dataset", "expect", dataset, "--set", Edge($"{name}-expected.yaml"))
        ).Done();

        var append = await silo.Oml("dataset", "append", dataset, Edge($"{more}.csv"));

        Assert.Contains(text, append.Ended(code).Out);
    }

    [Theory]
    [InlineData(
        "moves",
        "columns: { size: { max: 50, ignore_drift: true } }",
        "'size' has 2 of 2 values outside"
    )]
    [InlineData(
        "drift",
        "{ min_rows: 3, columns: { size: { ignore_drift: true } } }",
        "expected at least 3 rows, got 2"
    )]
    [InlineData("numbers", "columns: { size: { values: ['1', '2', '90'] } }", "'91' 1 time")]
    [InlineData("unique", "columns: { id: { unique: true } }", "'id' is expected to be unique")]
    [InlineData("missing", "columns: { note: { missing: 0.1 } }", "expected at most 10 %")]
    [InlineData("condition", "conditions: [id > 5]", "1 row violates the condition 'id > 5'")]
    public async Task Earlier_rows_do_not_excuse_a_violation(
        string name,
        string expectations,
        string text
    )
    {
        var dataset = $"excuse-{name}";
        (
            await silo.Oml(
                "dataset",
                "import",
                dataset,
                Write($"{dataset}-1.csv", "id,size,note\n1,1,\n2,2,\n3,2,a\n")
            )
        ).Done();
        (
            await silo.Oml(
                "dataset",
                "expect",
                dataset,
                "--set",
                Write($"{dataset}.yaml", expectations)
            )
        ).Done();

        var append = await silo.Oml(
            "dataset",
            "append",
            dataset,
            Write($"{dataset}-2.csv", "id,size,note\n3,90,\n9,91,a\n")
        );

        Assert.Contains(text, append.Ended(1).Out);
    }

    [Fact]
    public async Task Bounds_on_a_text_column_are_rejected_when_they_are_set()
    {
        (
            await silo.Oml(
                "dataset",
                "import",
                "bounds-text",
                Write("bounds-text.csv", "id,city\n1,Oslo\n2,Rome\n3,Bern\n")
            )
        ).Done();

        var set = await silo.Oml(
            "dataset",
            "expect",
            "bounds-text",
            "--set",
            Write("bounds-text.yaml", "columns: { city: { max: 5 } }")
        );

        Assert.Contains("min and max apply to numbers", set.Error);
    }

    [Fact]
    public async Task One_new_customer_is_a_warning()
    {
        const string Folder = "projects/13-one-new-id-blocks";
        (await silo.Oml("dataset", "import", "c13", CasesSilo.File($"{Folder}/old.csv"))).Done();
        (await silo.Oml("dataset", "append", "c13", CasesSilo.File($"{Folder}/new.csv"))).Done();

        var report = await silo.Oml("dataset", "validate", "c13@2");

        Assert.Contains("warning: 'customer' has new values", report.Done().Out);
    }

    private static string Edge(string name) => CasesSilo.File($"edges/{name}");

    private string Write(string name, string text)
    {
        File.WriteAllText(silo.Scratch(name), text);
        return silo.Scratch(name);
    }
}
