using System.Globalization;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Tests.Datasets;

/// <summary>Different file formats of one table import as the same rows.</summary>
public sealed class TableFormTests : IDisposable
{
    private static readonly string[][] Plain =
    [
        ["site", "load", "price", "seen", "open", "city"],
        ["1", "1250", "4.5", "2024-01-15", "yes", "Köln"],
        ["2", "980", "12.25", "2024-02-03", "no", "Besançon, Doubs"],
        ["3", "31000", "7", "2023-12-31", "yes", "Málaga"],
        ["4", "", "18.9", "2024-03-09", "no", "Århus"],
    ];

    private static readonly object?[][] Expected =
    [
        [1L, 1250L, 4.5, "2024-01-15", true, "Köln"],
        [2L, 980L, 12.25, "2024-02-03", false, "Besançon, Doubs"],
        [3L, 31000L, 7.0, "2023-12-31", true, "Málaga"],
        [4L, null, 18.9, "2024-03-09", false, "Århus"],
    ];

    private readonly Import _import = new();

    public static TheoryData<string, char, char, string> Forms =>
        [
            .. from encoding in new[] { "utf-8", "utf-16", "utf-16BE", "windows-1252" }
            from separator in new[] { ',', ';', '\t', '|' }
            from mark in new[] { '.', ',' }
            from end in new[] { "\n", "\r\n", "\r" }
            select (encoding, separator, mark, end),
        ];

    public void Dispose() => _import.Dispose();

    [Theory]
    [MemberData(nameof(Forms))]
    public async Task Any_encoding_separator_mark_and_line_end_give_the_same_rows(
        string encoding,
        char separator,
        char mark,
        string end
    )
    {
        var culture = new NumberFormatInfo
        {
            NumberDecimalSeparator = mark.ToString(),
            NumberGroupSeparator = mark == '.' ? "," : ".",
        };
        var cells = Plain.Select(row => row.ToArray()).ToArray();
        foreach (var row in cells.Skip(1))
        {
            if (row[1].Length > 0)
                row[1] = int.Parse(row[1], CultureInfo.InvariantCulture).ToString("N0", culture);
            row[2] = double.Parse(row[2], CultureInfo.InvariantCulture).ToString("N2", culture);
            row[3] = DateTime
                .Parse(row[3], CultureInfo.InvariantCulture)
                .ToString(mark == '.' ? "MM/dd/yyyy" : "dd.MM.yyyy", CultureInfo.InvariantCulture);
        }
        var text = Write(cells, separator, end);
        var code = CodePagesEncodingProvider.Instance.GetEncoding(encoding)
            ?? Encoding.GetEncoding(encoding);
        var option = code.Preamble.IsEmpty ? encoding : null;
        Assert.Equal(Expected, await RowsAsync([.. code.Preamble, .. code.GetBytes(text)], option));
    }

    [Theory]
    [InlineData("Readings of week 12,,,,,\n,,,,,\n{0}")]
    [InlineData("# counted by hand, twice\n{0}")]
    [InlineData("sep=,\n{0}")]
    [InlineData("{0},,,,,\n,,,,,\n   \n\n")]
    [InlineData("\n{0}")]
    public async Task Lines_around_a_table_are_not_part_of_it(string around) =>
        Assert.Equal(
            Expected,
            await RowsAsync(
                Encoding.UTF8.GetBytes(
                    string.Format(CultureInfo.InvariantCulture, around, Write(Plain, ',', "\n"))
                )
            )
        );

    [Fact]
    public async Task Trailing_separators_spaces_and_row_numbers_are_no_part_of_the_values()
    {
        var lines = Write(Plain, ',', "\n").TrimEnd('\n').Split('\n');
        var trailing = string.Concat(lines.Select(l => $"{l},\n"));
        Assert.Equal(Expected, await RowsAsync(Encoding.UTF8.GetBytes(trailing)));
        var spaced = Write(Plain, ',', " \n").Replace(",", " , ", StringComparison.Ordinal);
        spaced = spaced.Replace("Besançon ,  Doubs", "Besançon, Doubs", StringComparison.Ordinal);
        Assert.Equal(Expected, await RowsAsync(Encoding.UTF8.GetBytes(spaced)));
        var numbered = string.Concat(lines.Select((l, i) => $"{(i == 0 ? "" : $"{i - 1}")},{l}\n"));
        Assert.Equal(Expected, await RowsAsync(Encoding.UTF8.GetBytes(numbered)));
    }

    [Theory]
    [InlineData("+3", 3.0)]
    [InlineData("\u22123", -3.0)]
    [InlineData("1e-05", 1e-05)]
    [InlineData(".5", 0.5)]
    [InlineData("5.", 5.0)]
    [InlineData("1'250.5", 1250.5)]
    [InlineData("1\u00A0250.5", 1250.5)]
    [InlineData("12,34,567.5", 1234567.5)]
    [InlineData("$1,250.50", 1250.5)]
    [InlineData("12.50 €", 12.5)]
    public async Task Numbers_in_common_human_formats_are_parsed(string text, double expected)
    {
        var result = await _import.RunAsync(
            _import.File("t.csv", $"a;b\nx;{text}\ny;{text}\nz;0.25\n")
        );
        Assert.Equal(ColumnKind.Number, result.Schema[1].Kind);
        Assert.Equal(expected, _import.Rows(result)[0][1]);
    }

    [Theory]
    [InlineData("15.1.2024", "2024-01-15")]
    [InlineData("15/01/24", "2024-01-15")]
    [InlineData("1/15/2024 3:07 PM", "2024-01-15 15:07:00")]
    [InlineData("15-Jan-24", "2024-01-15")]
    [InlineData("January 15, 2024", "2024-01-15")]
    [InlineData("15. März 2024", "2024-03-15")]
    [InlineData("15. 3. 2024", "2024-03-15")]
    [InlineData("15 août 2024", "2024-08-15")]
    [InlineData("15 de dezembro de 2024", "2024-12-15")]
    [InlineData("15-ene-24", "2024-01-15")]
    [InlineData("Mon, 15 Jan 2024 09:07:00 GMT", "2024-01-15 09:07:00")]
    [InlineData("2024-01-15T09:07:00.5+05:30", "2024-01-15 03:37:00.5")]
    public async Task Dates_in_common_human_formats_are_parsed(string text, string expected)
    {
        var result = await _import.RunAsync(_import.File("t.csv", $"a;b\nx;{text}\ny;\n"));
        Assert.Equal(ColumnKind.Date, result.Schema[1].Kind);
        Assert.Equal(expected, DatasetDates.Format((long)_import.Rows(result)[0][1]!));
    }

    [Theory]
    [InlineData("1-2 yrs", "3-4 yrs", "5")]
    [InlineData("<5", "5-9", "10")]
    [InlineData("3.11.2", "3.9.1", "3.12.0")]
    [InlineData("12:30", "13:45", "9:00")]
    [InlineData("00123", "04109", "99999")]
    [InlineData("98765432109876543210", "98765432109876543211", "1")]
    public async Task Values_that_only_resemble_numbers_or_dates_stay_text(params string[] values)
    {
        var result = await _import.RunAsync(
            _import.File("t.csv", $"a,b\n{string.Concat(values.Select((v, i) => $"x{i},{v}\n"))}")
        );
        Assert.Equal(values, _import.Rows(result).Select(r => r[1]));
    }

    [Fact]
    public async Task An_ambiguous_decimal_mark_or_date_order_is_rejected_with_both_readings_and_the_option_to_set()
    {
        const string numbers = "tank;litres\nA;1.250\nB;3.400\n";
        var question = await _import.RefusalAsync(_import.File("t.csv", numbers));
        Assert.Equal(
            "t.csv, column 'litres': 1.250 (line 2) is ambiguous: it could be 1.25 or 1250. Set 'decimal-mark=.' if it means 1.25, or 'decimal-mark=,' if it means 1250.",
            question
        );
        Assert.Equal(1.25, await FirstAsync(numbers, new TableOptions { DecimalMark = "." }));
        Assert.Equal(1250L, await FirstAsync(numbers, new TableOptions { DecimalMark = "," }));

        const string dates = "name,joined\nA,03/04/2025\nB,05/06/2025\n";
        Assert.Contains(
            "03/04/2025 (line 2) is ambiguous: it could be 3 April 2025 or 4 March 2025",
            await _import.RefusalAsync(_import.File("t.csv", dates))
        );
        Assert.Equal(
            "2025-03-04",
            DatasetDates.Format(
                (long)await FirstAsync(dates, new TableOptions { DateOrder = "mdy" })
            )
        );
    }

    [Fact]
    public async Task A_word_among_numbers_needs_a_decision_and_a_code_is_text()
    {
        const string text = "a,b\nx,1.5\ny,about 4\nz,2.5\nu,3.5\nv,4\n";
        Assert.StartsWith(
            "t.csv, line 3, column 'b': found 'about 4' among 4 numbers",
            await _import.RefusalAsync(_import.File("t.csv", text))
        );
        var result = await _import.RunAsync(
            Request(text, new TableOptions { Missing = ["About 4"] })
        );
        Assert.Equal([1.5, null, 2.5, 3.5, 4.0], _import.Rows(result).Select(r => r[1]));
        var codes = await _import.RunAsync(
            _import.File("t.csv", "a,b\nx,101\ny,204\nz,B7\nu,315\nv,101\n")
        );
        Assert.Equal(ColumnKind.Text, codes.Schema[1].Kind);
    }

    [Theory]
    [InlineData("a,b\nx,0.8 kg\ny,1.5 kg\nz,12kg\n", "'b' is a number, in kg")]
    [InlineData("a,b\nx,0.8k\ny,1.5k\nz,12k\n", "'b' is a number, in k")]
    [InlineData("a,b\nx,0.8\ny,1.5\nz,12\nTotal,14.3\n", "line 5 is a totals row and was skipped")]
    [InlineData(
        "```csv\na,b\nx,0.8\ny,1.5\nz,12\n```\n",
        "line 1 ('```csv') precedes the table and was skipped"
    )]
    [InlineData("a,b\nx,0.8\ny,１．５\nz,１２\n", "'b' is a number")]
    [InlineData("a,b\nx,(0.8)\ny,1.5\nz,12\n", "'b' is a number", -0.8)]
    [InlineData("a,b\nx,0.8-\ny,1.5\nz,12\n", "'b' is a number", -0.8)]
    public async Task Units_totals_separators_and_non_ASCII_digits_do_not_change_the_numbers(
        string text,
        string said,
        double first = 0.8
    )
    {
        var result = await _import.RunAsync(_import.File("t.csv", text));
        Assert.Equal([first, 1.5, 12.0], _import.Rows(result).Select(r => r[1]));
        Assert.Contains(said, string.Join("; ", result.Reading));
    }

    [Fact]
    public async Task A_mix_of_numbers_with_and_without_units_needs_a_decision()
    {
        Assert.Contains(
            "4 numbers have the unit 'kg' and 1 values do not",
            await _import.RefusalAsync(
                _import.File("t.csv", "a,b\nx,1 kg\ny,2 kg\nz,3 kg\nu,4 kg\nv,5\n")
            )
        );
        var codes = await _import.RunAsync(_import.File("t.csv", "a,b\nx,1st\ny,3rd\nz,3rd\n"));
        Assert.Equal(["1st", "3rd", "3rd"], _import.Rows(codes).Select(r => r[1]));
    }

    [Fact]
    public async Task Numbers_with_mixed_suffixes_stay_text_and_spreadsheet_serial_dates_stay_numbers_each_with_a_note()
    {
        var result = await _import.RunAsync(
            _import.File("t.csv", "a,b,c\n10k,44941,900\n1.5M,45012,44941\n2k,43831,45012\n")
        );
        Assert.Equal(
            "'a' is text, because its numbers have different units ('1.5M', line 3); "
                + "'c' is an integer; 'b' is an integer, but 44941 may be a spreadsheet serial date for "
                + "15 January 2023 (format it as a date in the spreadsheet and save the file again)",
            result.Reading[1]
        );
    }

    [Fact]
    public async Task Integers_appended_to_an_integer_column_are_not_suspected_to_be_dates()
    {
        var first = await _import.RunAsync(_import.File("a.csv", "id,x\n11,a\n12,b\n13,c\n"));
        var result = await _import.RunAsync(
            new DatasetImportRequest
            {
                Name = "d",
                Files = [_import.File("b.csv", "id,x\n40000,a\n40001,b\n40002,c\n")],
                AppendTo = Import.Commit(first),
            }
        );

        Assert.DoesNotContain(result.Reading, note => note.Contains("serial date"));
    }

    [Fact]
    public async Task A_row_called_total_that_has_no_sums_stays()
    {
        var result = await _import.RunAsync(
            _import.File("t.csv", "a,b\nx,1\nTotal,7\ny,2\nTotal,8\n")
        );
        Assert.Equal([1L, 7L, 2L, 8L], _import.Rows(result).Select(r => r[1]));
    }

    [Fact]
    public async Task Values_that_differ_only_in_spelling_are_reported_and_combining_accents_are_normalized()
    {
        var result = await _import.RunAsync(
            _import.File("t.csv", "a,b\nKite,Ko\u0308ln\nKite,K\u00F6ln\nkite,K\u00F6ln\n")
        );
        Assert.Equal(["Köln", "Köln", "Köln"], _import.Rows(result).Select(r => r[1]));
        Assert.Equal(
            "'a' has 'Kite' 2 times and 'kite' once, which are treated as different values; use one spelling if they mean the same",
            result.Reading[^1]
        );
    }

    [Fact]
    public async Task Values_altered_by_a_word_processor_are_reported()
    {
        var result = await _import.RunAsync(
            _import.File("t.csv", "a\nNear - North\nNear - North\nNear \u2013 North\n")
        );
        Assert.StartsWith(
            "'a' has 'Near - North' 2 times and 'Near \u2013 North' once",
            result.Reading[^1],
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Ranges_among_numbers_make_a_text_column()
    {
        var result = await _import.RunAsync(
            _import.File("t.csv", "share\n0%\n0%\n0%\n0%\n100%\n1 - 10%\n11 - 23%\n")
        );
        Assert.Equal(ColumnKind.Text, Assert.Single(result.Schema).Kind);
    }

    [Fact]
    public async Task A_row_of_units_is_reported_with_its_words()
    {
        var result = await _import.RunAsync(
            _import.File("t.csv", "length,mass\ncm,kg\n1,2\n3,4\n")
        );
        Assert.Equal("line 2 contains units ('cm kg') and was skipped", result.Reading[^1]);
    }

    [Fact]
    public async Task A_single_remaining_column_is_named_instead_of_counted()
    {
        var names = string.Join(',', Enumerable.Range(0, 13).Select(c => $"c{c}"));
        var row = string.Join(',', Enumerable.Repeat("5", 13));
        var result = await _import.RunAsync(_import.File("t.csv", $"{names}\n{row}\n{row}\n"));
        Assert.Contains("'c12'", result.Reading[1]);
    }

    [Fact]
    public async Task Each_column_of_a_wide_table_that_became_text_is_reported_with_the_reason()
    {
        var names = string.Join(',', Enumerable.Range(0, 30).Select(c => $"c{c}"));
        var zeros = string.Concat(Enumerable.Repeat("1,", 29));
        var result = await _import.RunAsync(
            _import.File("t.csv", $"{names}\n{zeros}007\n{zeros}12\n")
        );
        Assert.EndsWith(
            "'c29' is text, because 007 (line 2) has a leading zero; and 17 more columns",
            result.Reading[1]
        );
    }

    [Fact]
    public async Task The_import_reports_how_a_table_was_read()
    {
        var result = await _import.RunAsync(
            _import.File(
                "t.csv",
                "name;price;joined\nA;4,5;13/2/2024\nNA;;14/2/2024\nC;7,25;1/3/2024\n"
            )
        );
        Assert.Equal(
            [
                "3 rows; separated by semicolons; decimal comma",
                "'name' is text, 1 missing; 'price' is a number, 1 missing; 'joined' is a date, day first",
                "'NA' in 'name' was treated as missing once (set keep-words=true to keep it as text)",
            ],
            result.Reading
        );
    }

    private async Task<object> FirstAsync(string text, TableOptions options) =>
        _import.Rows(await _import.RunAsync(Request(text, options)))[0][1]!;

    private DatasetImportRequest Request(string text, TableOptions options) =>
        new()
        {
            Name = "d",
            Files = [_import.File("t.csv", text)],
            Table = options,
        };

    private async Task<IEnumerable<object?[]>> RowsAsync(byte[] content, string? encoding = null)
    {
        var result = await _import.RunAsync(
            new DatasetImportRequest
            {
                Name = "d",
                Files = [_import.File("t.csv", content)],
                Table = new() { Encoding = encoding },
            }
        );
        return _import
            .Rows(result)
            .Select(r =>
                r[..^1]
                    .Select(
                        (v, i) =>
                            result.Schema[i].Kind == ColumnKind.Date && v is long date
                                ? DatasetDates.Format(date)
                                : v
                    )
                    .ToArray()
            );
    }

    private static string Write(string[][] rows, char separator, string end) =>
        string.Concat(
            rows.Select(row =>
                string.Join(separator, row.Select(c => c.Contains(separator) ? $"\"{c}\"" : c))
                + end
            )
        );
}
