using System.Text.Json;

namespace OrleansMl.Cases.Tests.Datasets;

/// <summary>Small tables as people save them, imported from the command line and looked at through HTTP.</summary>
public sealed class TextTableTests(CasesSilo silo)
{
    [Theory]
    [InlineData(
        "hash-first-field",
        "ticket:text=#1041|#1042|1043|#1044|1045|#1046 hours:integer=4|7|2|9|5|3",
        "6 rows"
    )]
    [InlineData(
        "hash-note-above",
        "day:text=mon|tue|sun sales:integer=12|15|0 open:boolean=true|true|false",
        "line 1"
    )]
    [InlineData(
        "semicolon-decimal-comma",
        "depth:number=3.5|4.75|2.1|6.25|5 temperature:number=11.25|12.5|13.75|10.5|12",
        "decimal comma"
    )]
    [InlineData(
        "semicolon-thousands",
        "units:integer=1250|980|2400|310|14075 price:number=12.5|49.9|199|35.25|149.99",
        "decimal comma"
    )]
    [InlineData(
        "thousands-comma-quoted",
        "turnover:number=1250.5|980.25|12400|2310075.75|640.1",
        "5 rows"
    )]
    [InlineData(
        "space-thousands",
        "people:integer=1250|12400|980|2310075 area:number=3.5|7.25|2|9.5",
        "decimal comma"
    )]
    [InlineData(
        "currency-percent",
        "price:number=4.5|12|7.25|18.9|22.1 discount:number=10|15|5|20|12.5",
        "in percent (10% is read as 10)"
    )]
    [InlineData(
        "long-numbers",
        "parcel:text=98765432109876543210|98765432109876543211|98765432109876543212|98765432109876543213",
        "do not fit in 64 bits"
    )]
    [InlineData(
        "index-column",
        "height:number=4.1|5.3|3.9|6|4.4 width:number=2|2.4|1.8|2.2|2.1 kind:text=box|tube|box|tube|box",
        "column 1 is an unnamed row index"
    )]
    [InlineData(
        "trailing-comma",
        "height:number=4.1|5.3|3.9|6|4.4 width:number=2|2.4|1.8|2.2|2.1 kind:text=box|tube|box|tube|box",
        "5 rows"
    )]
    [InlineData(
        "trailing-comma-header-too",
        "height:number=4.1|5.3|3.9|6|4.4 width:number=2|2.4|1.8|2.2|2.1 kind:text=box|tube|box|tube|box",
        "5 rows"
    )]
    [InlineData(
        "empty-rows-at-end",
        "height:number=4.1|5.3|3.9|6|4.4 width:number=2|2.4|1.8|2.2|2.1 kind:text=box|tube|box|tube|box",
        "5 rows"
    )]
    [InlineData(
        "pipe-separated",
        "height:number=4.1|5.3|3.9|6|4.4 width:number=2|2.4|1.8|2.2|2.1 kind:text=box|tube|box|tube|box",
        "separated by '|'"
    )]
    [InlineData(
        "sep-line",
        "height:number=4.1|5.3|3.9|6|4.4 width:number=2|2.4|1.8|2.2|2.1 kind:text=box|tube|box|tube|box",
        "5 rows"
    )]
    [InlineData(
        "no-header",
        "column_1:number=4.1|5.3|3.9|6|4.4|5.7 column_2:number=2|2.4|1.8|2.2|2.1|2.3 column_3:text=box|tube|box|tube|box|tube",
        "set names=… to name them"
    )]
    [InlineData(
        "missing-spellings",
        "a:number=1.5||1.7|1.8|1.9|2|2.1|2.2 b:integer=20|21||23|24|25|26|27 c:number=3.1|3.2|3.3||3.5|3.6|3.7|3.8 d:integer=400|410|420|430||450|460|470 e:integer=51|52|53|54|55||57|58 f:number=6.5|6.1|6.2|6.3|6.4|6.6||6.8",
        "1 missing"
    )]
    [InlineData(
        "nan-in-numbers",
        "rain:number=0.5||1.25|0|3.75|0.25 wind:integer=12|14|11||19|10",
        "1 missing"
    )]
    [InlineData(
        "units-row",
        "run:integer=1|2|3|4 distance:number=5.2|10.1|7.4|3 time:integer=31|58|40|17",
        "line 2 contains units"
    )]
    [InlineData(
        "title-above-header",
        "day:text=mon|tue|sun sales:integer=12|15|0 open:boolean=true|true|false",
        "line 1"
    )]
    [InlineData(
        "line-of-spaces",
        "height:number=4.1|5.3|3.9|6 width:number=2|2.4|1.8|2.2 kind:text=box|tube|box|tube",
        "4 rows"
    )]
    [InlineData(
        "quotes-after-spaces",
        "id:integer=1|2|3|4 dish:text=soup, hot|bread|salad, green|tea price:number=4.5|1.25|5.75|2",
        "4 rows"
    )]
    [InlineData("spaces-around-values", "sex:text=Male|Female|Male|Female|Female|Male", "6 rows")]
    [InlineData(
        "yes-no",
        "member:boolean=true|false|true|true|false|false paid:boolean=true|false|true|false|false|true",
        "'yes' or 'no'"
    )]
    [InlineData(
        "utf-16",
        "name:text=Zoë|Crème|Jürgen|Señor city:text=Köln|Besançon|Málaga|Århus seats:integer=24|18|40|32",
        "separated by tabs"
    )]
    public async Task A_text_table_is_imported_with_the_intended_values(
        string file,
        string columns,
        string said
    )
    {
        var path = CasesSilo.File($"data/{file}.{(file == "utf-16" ? "txt" : "csv")}");
        var manifest = (await silo.Oml("dataset", "import", $"as-saved-{file}", path, "--json"))
            .Done()
            .Json;

        Assert.Contains(
            said,
            string.Join(
                '\n',
                manifest.GetProperty("reading").EnumerateArray().Select(s => s.GetString())
            )
        );
        await ExpectAsync($"as-saved-{file}", manifest, columns);
    }

    [Fact]
    public async Task Columns_that_a_file_only_pads_are_not_read()
    {
        foreach (
            var file in new[] { "trailing-comma-header-too", "index-column", "title-above-header" }
        )
        {
            var manifest = (
                await silo.Oml(
                    "dataset",
                    "import",
                    $"padded-{file}",
                    CasesSilo.File($"data/{file}.csv"),
                    "--json"
                )
            )
                .Done()
                .Json;
            Assert.Equal(3, manifest.GetProperty("schema").GetArrayLength());
        }
    }

    [Fact]
    public async Task An_ambiguous_decimal_mark_must_be_specified_and_either_choice_works()
    {
        var path = CasesSilo.File("data/semicolon-dot-unclear.csv");
        var rejected = (await silo.Oml("dataset", "import", "tanks", path)).Ended(2);
        Assert.Contains("'litres'", rejected.Error);
        Assert.Contains(
            "Set 'decimal-mark=.' if it means 1.25, or 'decimal-mark=,' if it means 1250",
            rejected.Error
        );

        var point = (
            await silo.Oml("dataset", "import", "tanks", path, "--decimal-mark", ".", "--json")
        ).Done();
        await ExpectAsync("tanks", point.Json, "litres:number=1.25|3.4|2.175|4.6|1.985");

        using var form = new MultipartFormDataContent
        {
            { new StringContent(","), "decimal-mark" },
            {
                new ByteArrayContent(
                    await File.ReadAllBytesAsync(path, TestContext.Current.CancellationToken)
                ),
                "file",
                "tanks.csv"
            },
        };
        using var answer = await silo.Http.PostAsync(
            "api/v1/datasets/tanks/import",
            form,
            TestContext.Current.CancellationToken
        );
        var manifest = JsonSerializer.Deserialize<JsonElement>(
            await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)
        );
        await ExpectAsync("tanks", manifest, "litres:integer=1250|3400|2175|4600|1985");
    }

    [Fact]
    public async Task A_word_among_numbers_is_reported_and_can_be_treated_as_missing()
    {
        var path = CasesSilo.File("data/word-among-numbers.csv");
        var rejected = (await silo.Oml("dataset", "import", "rooms", path)).Ended(2);
        Assert.Contains("line 4, column 'width': found 'about 4' among 7 numbers", rejected.Error);

        var taken = (
            await silo.Oml("dataset", "import", "rooms", path, "--missing", "about 4", "--json")
        ).Done();
        await ExpectAsync("rooms", taken.Json, "width:number=3.5|4.25||3.75|5|4.5|3.25|4");
    }

    [Fact]
    public async Task Appended_decimals_widen_a_column_of_integers()
    {
        (await silo.Oml("dataset", "import", "sites", CasesSilo.File("data/append-1.csv"))).Done();
        var appended = (
            await silo.Oml(
                "dataset",
                "append",
                "sites",
                CasesSilo.File("data/append-2.csv"),
                "--json"
            )
        ).Done();
        await ExpectAsync("sites", appended.Json, "load:number=10|12|9|14|11|10.5|12.25|13");
    }

    [Fact]
    public async Task Dates_are_imported_as_dates()
    {
        var manifest = (
            await silo.Oml(
                "dataset",
                "import",
                "seasons",
                CasesSilo.File("data/dates.csv"),
                "--json"
            )
        )
            .Done()
            .Json;
        Assert.Contains(manifest.GetProperty("schema").EnumerateArray(), c =>
            c.GetProperty("name").GetString() == "measured"
            && c.GetProperty("kind").GetString() == "date"
        );
    }

    // Columns as "name:kind=value|value", a missing value empty.
    private async Task ExpectAsync(string dataset, JsonElement manifest, string columns)
    {
        var rows = JsonSerializer
            .Deserialize<JsonElement>(
                await silo.Http.GetStringAsync(
                    $"api/v1/datasets/{dataset}/versions/latest/rows?limit=100",
                    TestContext.Current.CancellationToken
                )
            )
            .GetProperty("rows")
            .EnumerateArray()
            .Select(r => r.GetProperty("values"))
            .ToList();
        foreach (var column in columns.Split(' ').Aggregate(new List<string>(), Join))
        {
            var (name, kind) = (
                column[..column.IndexOf(':')],
                column[(column.IndexOf(':') + 1)..column.IndexOf('=')]
            );
            var found = manifest
                .GetProperty("schema")
                .EnumerateArray()
                .Single(c => c.GetProperty("name").GetString() == name);
            Assert.Equal(kind, found.GetProperty("kind").GetString());
            Assert.Equal(
                column[(column.IndexOf('=') + 1)..],
                string.Join(
                    '|',
                    rows.Select(r => r.GetProperty(name))
                        .Select(v =>
                            v.ValueKind == JsonValueKind.Null
                                ? ""
                                : v.ToString()
                                    .Replace("True", "true", StringComparison.Ordinal)
                                    .Replace("False", "false", StringComparison.Ordinal)
                        )
                )
            );
        }
    }

    // Values may have spaces: only a word with a kind begins a column.
    private static List<string> Join(List<string> columns, string word)
    {
        if (word.Contains(':') && word.Contains('='))
            columns.Add(word);
        else
            columns[^1] += $" {word}";
        return columns;
    }
}
