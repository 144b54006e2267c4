using System.Text.Json;

namespace OrleansMl.Cases.Tests.Datasets;

/// <summary>Binary table formats keep their types on import.</summary>
public sealed class OtherFormatsTests(CasesSilo silo)
{
    [Theory]
    [InlineData("date.parquet", "packed", "2024-01-15", "2024-07-07")]
    [InlineData("timestamp.parquet", "packed_at", "2024-01-15 09:07:00", "2024-07-07 09:42:00")]
    [InlineData("decimal.parquet", "price", "45.05", "52.55", "37.54", "60.06", "42.54", "55.06")]
    [InlineData("float16.parquet", "height", "4.5", "5.25", "3.75", "6", "4.25", "5.5")]
    [InlineData("nan.parquet", "height", "4.5", "", "3.75", "6", "", "5.5")]
    [InlineData("workbook.xlsx", "kind", "box", "tube", "box", "tube", "box")]
    [InlineData("workbook.xlsx", "width", "2", "2.4", "1.8", "2.2", "2.1")]
    [InlineData("rows.json", "height", "4.1", "5.3", "3.9", "6", "4.4")]
    public async Task Values_are_imported_unchanged(
        string file,
        string column,
        params string[] values
    )
    {
        var rows = await ImportAsync(file);
        var got = rows.Select(r => r[column]).ToArray();
        // Of dates, the first and the last.
        Assert.Equal(values, values.Length == 2 ? [got[0], got[^1]] : got);
    }

    [Fact]
    public async Task A_column_of_lists_is_left_out_and_named()
    {
        var imported = await silo.Oml(
            "dataset",
            "import",
            "lists",
            CasesSilo.File("data/list.parquet")
        );
        Assert.Contains("'tags' was skipped: it contains lists", imported.Done().Out);
        Assert.Contains("6 rows", imported.Out);
    }

    [Theory]
    [InlineData("orders.xlsx")]
    [InlineData("orders-1904.xlsx")]
    public async Task A_workbook_is_read_as_it_is_displayed(string file)
    {
        var rows = await ImportAsync(file);
        string[] Column(string name) => [.. rows.Select(r => r[name])];
        Assert.Equal(["north", "north", "north", "south"], Column("region"));
        Assert.Equal(["2024-01-05", "2024-02-29", "2024-03-31", "2024-04-30"], Column("ordered"));
        Assert.Equal(["09:30:00", "12:00:00", "18:45:00", "00:00:00"], Column("at"));
        Assert.Equal(
            ["2024-01-06 14:05:10", "2024-03-01", "", "2024-04-01 23:59:59"],
            Column("shipped")
        );
        Assert.Equal(["4.125", "12", "7.375", "1250"], Column("price"));
        Assert.Equal(["0.1", "0.25", "0.5", "1"], Column("share"));
        Assert.Equal(["true", "false", "true", "false"], Column("paid"));
        Assert.Equal(["soup, hot", "two\nlines", "", ""], Column("note"));
    }

    [Fact]
    public async Task A_sheet_is_read_by_its_name()
    {
        var named = await silo.Oml(
            "dataset",
            "import",
            "read-me",
            CasesSilo.File("data/orders.xlsx"),
            "--sheet",
            "read me"
        );
        Assert.Contains("sheet 'Read me' of 'Read me', 'Orders 2024'", named.Done().Out);
        var wrong = await silo.Oml(
            "dataset",
            "import",
            "read-me",
            CasesSilo.File("data/orders.xlsx"),
            "--sheet",
            "March"
        );
        Assert.Contains(
            "sheet 'March' was not found. Available sheets: 'Read me', 'Orders 2024'",
            wrong.Error
        );
    }

    [Fact]
    public async Task Long_integers_keep_every_digit_where_they_are_shown()
    {
        (
            await silo.Oml(
                "dataset",
                "import",
                "ids",
                CasesSilo.File("more/ids.csv"),
                "--test",
                "0",
                "--validation",
                "0"
            )
        ).Done();
        var shown = (await silo.Oml("dataset", "show", "ids")).Done().Out;
        Assert.Contains("9007199254740993", shown);
        Assert.Contains("230.9394", shown);
    }

    private async Task<List<Dictionary<string, string>>> ImportAsync(string file)
    {
        var name = $"{Path.GetFileName(file)}.{Guid.NewGuid():n}"[..40];
        (await silo.Oml("dataset", "import", name, CasesSilo.File($"data/{file}"))).Done();
        var rows = (await silo.Oml("dataset", "rows", name, "--json")).Done().Json;
        return
        [
            .. rows.GetProperty("rows")
                .EnumerateArray()
                .Select(row =>
                    row.GetProperty("values")
                        .EnumerateObject()
                        .ToDictionary(v => v.Name, v => Text(v.Value))
                ),
        ];
    }

    private static string Text(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Null => "",
            JsonValueKind.String => value.GetString()!,
            _ => value.GetRawText(),
        };
}
