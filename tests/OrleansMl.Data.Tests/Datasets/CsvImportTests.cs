using System.Globalization;
using System.Text;
using CsCheck;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class CsvImportTests : IDisposable
{
    private readonly Import _import = new();

    public void Dispose() => _import.Dispose();

    [Fact]
    public async Task Kinds_are_inferred_and_missing_values_are_recognized()
    {
        var result = await _import.RunAsync(
            _import.File(
                "t.csv",
                """
                age,income,member,name,code,blank
                41,1e3,true,"Ann ""A"", first",007,
                NA,2.5,FALSE,?,012,
                -7,null,,"two
                lines",1,

                +3, 4 ,True,ü,2,
                """
            )
        );
        Assert.Equal(
            [
                ("age", ColumnKind.Integer, true),
                ("income", ColumnKind.Number, true),
                ("member", ColumnKind.Boolean, true),
                ("name", ColumnKind.Text, true),
                ("code", ColumnKind.Text, false),
                ("blank", ColumnKind.Text, true),
            ],
            result.Schema.Select(c => (c.Name, c.Kind, c.Nullable))
        );
        Assert.Equal(
            [
                [41L, 1000.0, true, "Ann \"A\", first", "007", null],
                [null, 2.5, false, null, "012", null],
                [-7L, null, null, "two\nlines", "1", null],
                [3L, 4.0, true, "ü", "2", null],
            ],
            _import.Rows(result).Select(r => r[..^1])
        );
    }

    [Theory]
    [InlineData(',')]
    [InlineData(';')]
    [InlineData('\t')]
    public async Task The_delimiter_is_found(char delimiter)
    {
        var text = "a|b|c\n\"x;,\ty;,\tz\"|1|2\nq|3|4\n".Replace('|', delimiter);
        var result = await _import.RunAsync(_import.File("t.csv", text));
        Assert.Equal(["a", "b", "c"], result.Schema.Select(c => c.Name));
        Assert.Equal("x;,\ty;,\tz", _import.Rows(result)[0][0]);
    }

    [Fact]
    public async Task A_byte_order_mark_gzip_and_carriage_returns_are_no_part_of_the_data()
    {
        byte[] text = [0xEF, 0xBB, 0xBF, .. "a,b\r\n1,x\r\n2,y\r\n"u8];
        var result = await _import.RunAsync(_import.File("t.csv.gz", Import.Gzip(text)));
        Assert.Equal(["a", "b"], result.Schema.Select(c => c.Name));
        Assert.Equal(
            [
                [1L, "x"],
                [2L, "y"],
            ],
            _import.Rows(result).Select(r => r[..^1])
        );
    }

    [Fact]
    public async Task Several_files_are_one_table_whatever_the_order_of_their_columns()
    {
        var result = await _import.RunAsync(
            _import.File("1.csv", "a,b\n1,x\n"),
            _import.File("2.csv", "b,a\ny,2\n")
        );
        Assert.Equal(
            [
                [1L, "x"],
                [2L, "y"],
            ],
            _import.Rows(result).Select(r => r[..^1])
        );
        Assert.Equal(
            ColumnKind.Integer,
            (await _import.RunAsync(_import.File("1.csv", "a\n"), _import.File("2.csv", "a\n1\n")))
                .Schema[0]
                .Kind
        );
        Assert.Contains(
            "2.csv: column 'b' is missing, but is present in 1.csv",
            await _import.RefusalAsync(
                _import.File("1.csv", "a,b\n1,x\n"),
                _import.File("2.csv", "a\n2\n")
            )
        );
        Assert.Contains(
            "2.csv: this file has a column 'c', but 1.csv does not",
            await _import.RefusalAsync(
                _import.File("1.csv", "a\n1\n"),
                _import.File("2.csv", "a,c\n2,2\n")
            )
        );
    }

    [Theory]
    [InlineData("a,b\n1,2\n3\n", "t.csv, line 3: expected 2 fields as in the header, got 1.")]
    [InlineData(
        "a,b\n\"1\n1\",2\n3,4,5\n",
        "t.csv, line 4: expected 2 fields as in the header, got 3."
    )]
    [InlineData(
        "a,b,a\n1,2,3\n",
        "t.csv, line 1: columns 1 and 3 are both named 'a'. Column names must be unique."
    )]
    [InlineData("", "t.csv: expected a header line with the column names, got an empty file.")]
    [InlineData("\n\n", "t.csv: expected a header line with the column names, got an empty file.")]
    [InlineData("a,b\n", "Dataset 'd': expected at least one row, got none in t.csv.")]
    [InlineData(
        "a,b\n1,2.5\n2,-inf\n",
        "t.csv, line 3, column 'b': expected a finite number, got '-inf'. Leave the field empty if the value is missing, or set the import option missing='-inf' to treat such values as missing."
    )]
    [InlineData(
        "a,b\n1,2.5\n2,1e999\n",
        "t.csv, line 3, column 'b': expected a finite number, got '1e999'. Leave the field empty if the value is missing, or set the import option missing='1e999' to treat such values as missing."
    )]
    [InlineData(
        "__split,b\n1,2\n",
        "Dataset 'd': the column name '__split' is reserved. Rename the column."
    )]
    public async Task Malformed_CSV_is_rejected_with_the_location(string text, string expected) =>
        Assert.Equal(expected, await _import.RefusalAsync(_import.File("t.csv", text)));

    [Theory]
    [InlineData("a,b\n1,\"x\n2,y\n")]
    [InlineData("a,b\n1,\"x\"y\n2,y\n")]
    public async Task A_quote_that_is_not_closed_is_rejected(string text) =>
        Assert.StartsWith(
            "t.csv, line 2: a quoted field does not end correctly: expected a delimiter or the end of the line after a closing quote",
            await _import.RefusalAsync(_import.File("t.csv", text))
        );

    [Fact]
    public async Task A_record_or_text_over_its_limit_is_rejected()
    {
        _import.Options.MaxRecordLength = 2000;
        Assert.StartsWith(
            "t.csv, line 2: expected a record of at most 2000 characters (Data:MaxRecordLength)",
            await _import.RefusalAsync(_import.File("t.csv", $"a\n\"{new string('x', 3000)}\n"))
        );
        _import.Options.MaxTextLength = 10;
        Assert.Equal(
            "t.csv, line 2, column 'a': expected at most 10 characters (Data:MaxTextLength), got 11.",
            await _import.RefusalAsync(_import.File("t.csv", $"a\n{new string('x', 11)}\n"))
        );
        _import.Options.MaxColumns = 1;
        Assert.Contains(
            "expected at most 1 columns (Data:MaxColumns), got 2",
            await _import.RefusalAsync(_import.File("t.csv", "a,b\n1,2\n"))
        );
    }

    [Theory]
    [InlineData("1", "2.5", ColumnKind.Number, 2.5)]
    [InlineData("1", "007", ColumnKind.Text, "007")]
    [InlineData("1", "B7", ColumnKind.Text, "B7")]
    [InlineData("", "7", ColumnKind.Integer, 7L)]
    [InlineData("yes", "perhaps", ColumnKind.Text, "perhaps")]
    [InlineData("N", "Y", ColumnKind.Boolean, true)]
    [InlineData("x", "é", ColumnKind.Text, "é")]
    public async Task A_value_is_parsed_the_same_at_any_position(
        string value,
        string other,
        ColumnKind kind,
        object expected
    )
    {
        _import.Options.InferenceRows = 2;
        var late = $"a,b\n{value},1\n{value},2\n{value},3\n{other},4\n";

        var result = await _import.RunAsync(_import.File("late.csv", late));

        Assert.Equal(kind, result.Schema[0].Kind);
        Assert.Equal(expected, _import.Rows(result)[3][0]);
        Assert.Equal(4, result.Shards.Sum(s => s.Rows));
    }

    [Fact]
    public async Task Invalid_column_kinds_are_rejected()
    {
        Task<string> RefusalAsync(string column, ColumnKind kind) =>
            _import.RefusalAsync(
                new DatasetImportRequest
                {
                    Name = "d",
                    Files = [_import.File("t.csv", "a\nx\n")],
                    ColumnKinds = new Dictionary<string, ColumnKind> { [column] = kind },
                }
            );
        Assert.Equal(
            "t.csv: a type was specified for column 'q', which was not found. Available columns: 'a'.",
            await RefusalAsync("q", ColumnKind.Text)
        );
        Assert.Contains("expected a list of numbers", await RefusalAsync("a", ColumnKind.Vector));
        Assert.Contains("no image files were uploaded", await RefusalAsync("a", ColumnKind.Image));
        Assert.Equal(
            "t.csv, line 2, column 'a': the column is declared as Integer, but contains the value 'x'. Fix the value, treat it as missing with the import option missing='x', or set the column's kind to Text.",
            await RefusalAsync("a", ColumnKind.Integer)
        );
    }

    [Fact]
    public async Task Invalid_bytes_are_rejected_with_the_location()
    {
        byte[] cut = [.. "a\nJos"u8, 0xC3];
        Assert.Contains(
            "expected text in utf-8, got the invalid byte 0xC3 near byte 5 (line 2)",
            await _import.RefusalAsync(_import.File("t.csv", cut))
        );
        byte[] mixed = [.. "a\nZoë\nJos"u8, 0xE9, .. "\nEve\n"u8];
        Assert.Contains("(line 3)", await _import.RefusalAsync(_import.File("t.csv", mixed)));
        byte[] zero = [.. "a,b\n1,x\n2,"u8, 0, .. "\n3,y\n"u8];
        Assert.Contains("a zero byte", await _import.RefusalAsync(_import.File("t.csv", zero)));
    }

    [Fact]
    public async Task Characters_that_span_a_buffer_boundary_are_read_intact()
    {
        // Four-byte characters at every offset around the reader's buffer of 64 KiB.
        for (var pad = 0; pad < 5; pad++)
        {
            var value = new string('x', 60_000 + pad);
            var tail = string.Concat(Enumerable.Repeat("😀ü", 3_000));
            var result = await _import.RunAsync(_import.File("t.csv", $"a\n{value}\n{tail}\n"));
            Assert.Equal([value, tail], _import.Rows(result).Select(r => r[0]));
        }
    }

    [Fact]
    public async Task Gzip_that_is_cut_off_is_rejected()
    {
        var packed = Import.Gzip(
            Encoding.UTF8.GetBytes(
                "a\n" + string.Concat(Enumerable.Range(0, 9000).Select(i => $"{i}\n"))
            )
        );
        Assert.StartsWith(
            "t.csv.gz: the gzip file is corrupt or truncated",
            await _import.RefusalAsync(_import.File("t.csv.gz", packed[..^20]))
        );
    }

    [Fact]
    public async Task A_missing_file_and_an_unknown_format_are_rejected()
    {
        Assert.StartsWith(
            "gone.csv: the file was not found or is not readable.",
            await _import.RefusalAsync(new DatasetSourceFile("gone.csv", "/nowhere/gone.csv"))
        );
        Assert.Equal(
            "Dataset 'd': expected the format idx, csv, xlsx, json or parquet, got 'xls'.",
            await _import.RefusalAsync(
                new DatasetImportRequest
                {
                    Name = "d",
                    Format = "xls",
                    Files = [_import.File("t", "a")],
                }
            )
        );
        Assert.Equal(
            "Dataset 'd': expected at least one file to import, got none.",
            await _import.RefusalAsync()
        );
        Assert.Contains(
            "All files of an import must have the same format",
            await _import.RefusalAsync(
                _import.File("i", Idx.Images(1)),
                _import.File("t", "a\n1\n")
            )
        );
    }

    [Fact]
    public async Task Rows_are_written_in_order_to_bounded_shards()
    {
        _import.Options.MaxRowsPerBatch = 7;
        _import.Options.MaxRowsPerShard = 20;
        var text = "a\n" + string.Concat(Enumerable.Range(0, 100).Select(i => $"{i}\n"));
        var result = await _import.RunAsync(_import.File("t.csv", text));
        Assert.Equal([14, 14, 14, 14, 14, 14, 16], result.Shards.Select(s => (int)s.Rows));
        Assert.Equal(
            Enumerable.Range(0, 100).Select(i => (object)(long)i),
            _import.Rows(result).Select(r => r[0]!)
        );
    }

    [Fact]
    public void Any_table_round_trips_through_CSV()
    {
        var text = Gen.String[
                Gen.OneOf(
                    Gen.Char['a', 'z'],
                    Gen.Const('"'),
                    Gen.Const(','),
                    Gen.Const('\n'),
                    Gen.Const('é'),
                    Gen.Const(' ')
                ),
                1,
                8
            ]
            .Where(s => s.Trim().Length > 0 && s.Trim() is not ("NA" or "?" or "null"));
        var row = Gen.Select(
            Gen.Long.Nullable(),
            Gen.Double[-1e12, 1e12].Nullable(),
            Gen.Bool.Nullable(),
            text.Null()
        );
        row.Array[1, 60]
            .Seeded()
            .Sample(
                rows =>
                {
                    // The first row pins the column types, whatever follows.
                    (long?, double?, bool?, string?)[] table =
                    [
                        (1, 0.5, true, "letters"),
                        // Empty rows are not imported.
                        .. rows.Where(r => r != default),
                    ];
                    var csv = new StringBuilder("i,n,b,t\n");
                    foreach (var (i, n, b, t) in table)
                        csv.Append(
                            CultureInfo.InvariantCulture,
                            $"{i},{n:R},{b},{(t is null ? "" : $"\"{t.Replace("\"", "\"\"")}\"")}\n"
                        );
                    using var import = new Import();
                    import.Options.MaxRowsPerBatch = 9;
                    import.Options.MaxRowsPerShard = 20;
                    var result = import
                        .RunAsync(import.File("t.csv", csv.ToString()))
                        .GetAwaiter()
                        .GetResult();
                    Assert.Equal(
                        table.Select(r => new object?[] { r.Item1, r.Item2, r.Item3, r.Item4 }),
                        import.Rows(result).Select(r => r[..^1])
                    );
                },
                iter: 60
            );
    }
}
