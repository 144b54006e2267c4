using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Tests.Datasets;

/// <summary>A cell with two readings gets the one that its column shows, or an error that names the option.</summary>
public sealed class DoubtfulCellTests : IDisposable
{
    private readonly Import _import = new();

    public DoubtfulCellTests()
    {
        // The deciding cell often comes after the rows that an import inspects first.
        _import.Options.InferenceRows = 2;
        _import.Options.Time = new FixedClock();
    }

    public void Dispose() => _import.Dispose();

    [Theory]
    [InlineData("born", "15/01/85|15/01/05|15/01/45|15/01/30", null, "1985|2005|1945|1930")]
    [InlineData("DateOfBirth", "15 Jan 45|Jan 15, 28", 2080, "1945|1928")]
    [InlineData("day", "15/01/98|15/01/24|15.01.27", null, "1998|2024|2027")]
    [InlineData("expires", "15/01/26|15/01/27|15/01/33", null, "2026|2027|2033")]
    [InlineData("day", "15/01/45|15/01/20", 2027, "1945|2020")]
    [InlineData("day", "15/01/55 10:00+02:00|15/01/20", 2070, "2055|2020")]
    public async Task Two_digit_years_get_their_century(
        string name,
        string cells,
        int? lastYear,
        string years
    )
    {
        var result = await _import.RunAsync(
            Request(name, cells) with
            {
                Table = new() { LastYear = lastYear },
            }
        );

        Assert.Equal(
            years.Split('|'),
            _import.Rows(result).Select(row => DatasetDates.Format((long)row[0]!)[..4])
        );
    }

    [Theory]
    [InlineData("15/01/20|15/01/21|15/01/45", "1945 or 2045")]
    [InlineData("15/01/55", "1955 or 2055")]
    [InlineData("15/01/30|15/01/20|15/01/85", "1930 or 2030")]
    public async Task An_open_century_is_rejected_until_the_dataset_knows_the_option(
        string cells,
        string years
    )
    {
        var first = await _import.RunAsync(
            Request("day", "15/01/20") with
            {
                Table = new() { LastYear = 2027 },
            }
        );

        Assert.Matches($"{years}.*last-year", await _import.RefusalAsync(Request("day", cells)));
        await _import.RunAsync(Request("day", cells) with { AppendTo = Import.Commit(first) });
    }

    [Theory]
    [InlineData("cc", "NO|SE|FI|NA", "NA")]
    [InlineData("country", "NA", "NA")]
    [InlineData("sales_region", "EMEA|APAC|NA", "NA")]
    [InlineData("market", "EMEA|LATAM|NA", "NA")]
    [InlineData("seat", "12A|14A|3A", "3A")]
    [InlineData("name", "Kim|Ann|Nan", "Nan")]
    [InlineData("element", "Fe|Cu|Na", "Na")]
    [InlineData("country", "Norway|Sweden|NA", null)]
    [InlineData("sex", "M|F|X|NA", null)]
    [InlineData("country", "\"NO\"|\"SE\"|\"FI\"|NA", null)]
    public async Task A_marker_is_a_value_where_it_fits_its_column(
        string name,
        string cells,
        string? last
    )
    {
        Assert.Equal(last, _import.Rows(await _import.RunAsync(Request(name, cells)))[^1][0]);
    }

    [Fact]
    public async Task NA_is_missing_among_codes_if_the_file_or_the_caller_says_so()
    {
        var marked = await _import.RunAsync(_import.File("t.csv", "state,n\nCA,NA\nTX,2\nNA,3\n"));
        var told = await _import.RunAsync(
            Request("country", "SE|NA") with
            {
                Table = new() { KeepWords = false },
            }
        );

        Assert.Null(_import.Rows(marked)[^1][0]);
        Assert.Null(_import.Rows(told)[^1][0]);
    }

    [Fact]
    public async Task Earlier_rows_and_a_model_decide_a_lone_NA()
    {
        var dataset = Import.Commit(await _import.RunAsync(Request("cc", "SE|FI|NA")));

        var added = await _import.RunAsync(Request("cc", "NA") with { AppendTo = dataset });

        Assert.Equal("NA", _import.Rows(added)[0][0]);
        Assert.Equal("NA", Score("NA", "SE", "NA"));
        Assert.Null(Score("NA|SE", "SE", "FI"));
    }

    [Theory]
    [InlineData("\"bob\"|\"eve\"|\"'@alice\"|\"''=1\"", null, "bob|eve|@alice|'=1")]
    [InlineData("\"'@alice\"|eve|@bob", null, "'@alice|eve|@bob")]
    [InlineData("\"'@alice\"|\"'tis\"", "csv", "'@alice|'tis")]
    public async Task The_escapes_of_an_export_are_removed(
        string cells,
        string? format,
        string values
    )
    {
        var result = await _import.RunAsync(Request("user", cells) with { Format = format });

        Assert.Equal(values.Split('|'), _import.Rows(result).Select(row => row[0]));
    }

    [Fact]
    public async Task A_month_with_a_leading_zero_is_appended_as_a_number()
    {
        var dataset = Import.Commit(await _import.RunAsync(Request("month", "10|11|12")));

        var added = await _import.RunAsync(Request("month", "01|02") with { AppendTo = dataset });

        Assert.Equal([1L, 2L], _import.Rows(added).Select(row => (long)row[0]!));
    }

    [Theory]
    [InlineData("price_usd", "€30|€40", "$30|$40")]
    [InlineData("price_cents", "$30|$40", "30|40")]
    public async Task A_currency_must_fit_the_name_of_a_column_without_one(
        string name,
        string wrong,
        string right
    )
    {
        var dataset = Import.Commit(await _import.RunAsync(Request(name, "10|25")));

        Assert.Contains(
            "no recorded unit",
            await _import.RefusalAsync(Request(name, wrong) with { AppendTo = dataset })
        );
        await _import.RunAsync(Request(name, right) with { AppendTo = dataset });
    }

    [Fact]
    public void A_scored_export_loses_its_escapes() => Assert.Equal("@alice", Score("\"'@alice\""));

    [Theory]
    [InlineData("app_version", ColumnKind.Text)]
    [InlineData("price", ColumnKind.Number)]
    public async Task Versions_keep_their_last_zero(string name, ColumnKind kind)
    {
        Assert.Equal(
            kind,
            (await _import.RunAsync(Request(name, "1.1|1.2|1.9|1.10"))).Schema[0].Kind
        );
    }

    [Theory]
    [InlineData("# written today\n{\"a\":1}\n{\"a\":2}\n", "JSON after a comment")]
    [InlineData("// one\r\n/* two */\r\n[{\"a\":1}]", "JSON after a comment")]
    [InlineData("\u00ff\u00ff\u00ff\u00ffx\0\0\0\u0010\0\0\0", "an Arrow stream")]
    public async Task An_unreadable_format_is_named(string content, string cause)
    {
        var file = _import.File("rows", System.Text.Encoding.Latin1.GetBytes(content));

        Assert.Contains(cause, await _import.RefusalAsync(file));
    }

    private DatasetImportRequest Request(string name, string cells) =>
        new()
        {
            Name = "d",
            Files =
            [
                _import.File(
                    "t.csv",
                    $"{name},n\n"
                        + string.Concat(
                            cells
                                .Split('|')
                                .Select(
                                    (cell, n) =>
                                        $"{(cell.Contains(',') ? $"\"{cell}\"" : cell)},{n * n}\n"
                                )
                        )
                ),
            ],
        };

    private string? Score(string cells, params string[] categories)
    {
        using var table = new OpenTable(
            new TableRequest
            {
                File = Request("cc", cells).Files[0],
                ExpectedNames = ["cc", "n"],
                TrainingColumns =
                [
                    new()
                    {
                        Name = "cc",
                        Kind = ColumnKind.Text,
                        Nullable = true,
                    },
                ],
                Categories = categories.ToLookup(_ => "cc"),
            },
            _import.Options
        );
        return table
            .Read([new TableColumn("cc", ColumnKind.Text)], TestContext.Current.CancellationToken)
            .First()
            .Columns[0]
            .Texts![0];
    }

    private sealed class FixedClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => new(2027, 6, 1, 0, 0, 0, TimeSpan.Zero);
    }
}
