namespace OrleansMl.Cases.Tests.Datasets;

/// <summary>Workbooks and Parquet files whose values cannot be read correctly from the cells alone.</summary>
public sealed class FileMetadataTests(CasesSilo silo)
{
    [Theory]
    [InlineData("formula")]
    [InlineData("formula-empty")]
    public async Task A_formula_that_was_never_computed_is_rejected_with_its_cell(string name)
    {
        var import = await LoadAsync("import", $"meta-{name}", $"{name}.xlsx");

        Assert.NotEqual(0, import.Code);
        Assert.Contains(
            "cell C2: expected a value, got a formula that was never computed",
            import.Error
        );
    }

    [Fact]
    public async Task A_hidden_sheet_is_read_only_by_name_and_a_scientific_format_is_a_number()
    {
        var visible = (await LoadAsync("import", "meta-visible", "hidden-sheet.xlsx")).Done();
        (await LoadAsync("import", "meta-hidden", "hidden-sheet.xlsx", "--sheet", "Lists")).Done();

        Assert.Contains("sheet 'Orders' of 'Lists' (hidden), 'Orders'", visible.Out);
        Assert.Contains("1236.5", await ValuesAsync("meta-visible", "sci"));
        Assert.Contains("\"z\"", await ValuesAsync("meta-hidden", "code"));
    }

    [Fact]
    public async Task Durations_are_seconds_whatever_the_files_unit()
    {
        var first = (await LoadAsync("import", "meta-dur", "dur-ns.parquet")).Done();
        var second = (await LoadAsync("append", "meta-dur", "dur-s.parquet")).Done();

        Assert.All([first, second], run =>
            Assert.Contains("'took' is a duration, in seconds", run.Out)
        );
        Assert.Equal(
            ["10800", "10800", "3600", "3600", "7200", "7200"],
            await ValuesAsync("meta-dur", "took")
        );
    }

    [Fact]
    public async Task An_integer_column_of_durations_keeps_the_files_unit_only_on_request()
    {
        // Release 0.2.0 stored every duration column like this.
        (
            await LoadAsync("import", "meta-raw", "dur-ns.parquet", "--column", "took=integer")
        ).Done();

        var rejected = await LoadAsync("append", "meta-raw", "dur-s.parquet");
        var appended = (
            await LoadAsync("append", "meta-raw", "dur-ns.parquet", "--column", "took=integer")
        ).Done();

        Assert.Contains("--column took=integer", rejected.Error);
        Assert.Contains("is a duration, in nanoseconds", appended.Out);
        Assert.Equal(
            2,
            (await ValuesAsync("meta-raw", "took")).Count(value => value == "3600000000000")
        );
    }

    [Fact]
    public async Task A_named_range_index_of_pandas_is_a_column()
    {
        (await LoadAsync("import", "meta-index", "customers.parquet")).Done();

        Assert.Equal(["101", "102", "103"], await ValuesAsync("meta-index", "customer"));
    }

    [Fact]
    public async Task A_range_index_is_left_out_of_a_dataset_that_lacks_its_column()
    {
        var table = silo.Scratch("meta-plain.csv");
        await File.WriteAllTextAsync(table, "v\n0.5\n2.5\n", TestContext.Current.CancellationToken);
        (await silo.Oml("dataset", "import", "meta-plain", table)).Done();

        var appended = (await LoadAsync("append", "meta-plain", "customers.parquet")).Done();

        Assert.Contains("'customer' was skipped: it is a pandas index", appended.Out);
    }

    private Task<OmlRun> LoadAsync(
        string verb,
        string dataset,
        string file,
        params string[] options
    ) => silo.Oml(["dataset", verb, dataset, CasesSilo.File($"edges/{file}"), .. options]);

    private async Task<string[]> ValuesAsync(string dataset, string column)
    {
        var rows = (await silo.Oml("dataset", "rows", dataset, "--limit", "100", "--json"))
            .Done()
            .Json;
        return
        [
            .. rows.GetProperty("rows")
                .EnumerateArray()
                .Select(row => row.GetProperty("values").GetProperty(column).GetRawText())
                .Order(StringComparer.Ordinal),
        ];
    }
}
