using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using ParquetSharp;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class ParquetImportTests : IDisposable
{
    private readonly Import _import = new();

    public void Dispose() => _import.Dispose();

    [Fact]
    public async Task Flat_columns_of_every_type_round_trip()
    {
        var file = Write(
            ("i8", (sbyte[])[1, -2, 3]),
            ("u32", (uint[])[1, uint.MaxValue, 3]),
            ("i64", (long?[])[1, null, long.MinValue]),
            ("f32", (float?[])[0.5f, null, -1]),
            ("f64", (double[])[1, 2, 3]),
            ("b", (bool?[])[true, null, false]),
            ("t", (string?[])["a", null, "ü😀"]),
            (
                "v32",
                (float[][])
                    [
                        [1, 2],
                        [3, 4],
                        [5, 6],
                    ]
            ),
            (
                "v64",
                (double[][])
                    [
                        [1],
                        [2],
                        [3],
                    ]
            )
        );
        var result = await _import.RunAsync(file);
        Assert.Equal(
            [
                ColumnKind.Integer,
                ColumnKind.Integer,
                ColumnKind.Integer,
                ColumnKind.Number,
                ColumnKind.Number,
                ColumnKind.Boolean,
                ColumnKind.Text,
                ColumnKind.Vector,
                ColumnKind.Vector,
            ],
            result.Schema.Select(c => c.Kind)
        );
        Assert.Equal([2], result.Schema[7].Shape);
        var rows = _import.Rows(result);
        Assert.Equal(
            [1L, 1L, 1L, 0.5, 1.0, true, "a", new float[] { 1, 2 }, new float[] { 1 }],
            rows[0][..^1]
        );
        Assert.Equal(
            [
                -2L,
                (long)uint.MaxValue,
                null,
                null,
                2.0,
                null,
                null,
                new float[] { 3, 4 },
                new float[] { 2 },
            ],
            rows[1][..^1]
        );
        Assert.Equal(
            [
                3L,
                3L,
                long.MinValue,
                -1.0,
                3.0,
                false,
                "ü😀",
                new float[] { 5, 6 },
                new float[] { 3 },
            ],
            rows[2][..^1]
        );
    }

    [Fact]
    public async Task Many_rows_and_row_groups_are_read_in_order()
    {
        _import.Options.MaxRowsPerBatch = 100;
        var path = _import.PathOf("big.parquet");
        using (
            var writer = new ParquetFileWriter(
                path,
                [new Column<long?>("a"), new Column<string>("t"), new Column<float[]>("v")]
            )
        )
        {
            for (var g = 0; g < 3; g++)
            {
                using var group = writer.AppendRowGroup();
                var ids = Enumerable.Range(g * 1000, 1000).ToArray();
                using (var c = group.NextColumn().LogicalWriter<long?>())
                    c.WriteBatch([.. ids.Select(i => i % 3 == 0 ? null : (long?)i)]);
                using (var c = group.NextColumn().LogicalWriter<string>())
                    c.WriteBatch([.. ids.Select(i => $"text {i}")]);
                using (var c = group.NextColumn().LogicalWriter<float[]>())
                    c.WriteBatch([.. ids.Select(i => new float[] { i, -i, 1 })]);
            }
            writer.Close();
        }
        var result = await _import.RunAsync(new DatasetSourceFile("big.parquet", path));
        var rows = _import.Rows(result);
        Assert.Equal(3000, rows.Count);
        for (var i = 0; i < rows.Count; i++)
            Assert.Equal(
                [i % 3 == 0 ? null : (long)i, $"text {i}", new float[] { i, -i, 1 }],
                rows[i][..^1]
            );
    }

    [Fact]
    public async Task Integers_can_be_imported_as_numbers()
    {
        var request = new DatasetImportRequest
        {
            Name = "d",
            Files = [Write(("a", (int?[])[1, null]))],
            ColumnKinds = new Dictionary<string, ColumnKind> { ["a"] = ColumnKind.Number },
        };
        var result = await _import.RunAsync(request);
        Assert.Equal([1.0, null], _import.Rows(result).Select(r => r[0]));
        Assert.Equal(
            "t.parquet: column 'a' cannot be read as the requested type Boolean, because its type in the file is Integer.",
            await _import.RefusalAsync(
                request with
                {
                    ColumnKinds = new Dictionary<string, ColumnKind> { ["a"] = ColumnKind.Boolean },
                }
            )
        );
    }

    [Fact]
    public async Task NaN_is_missing_and_infinite_values_are_reported()
    {
        var result = await _import.RunAsync(
            Write(("a", (double[])[1, double.NaN, double.PositiveInfinity]))
        );
        Assert.Equal([1.0, null, null], _import.Rows(result).Select(r => r[0]));
        Assert.Equal(["'a': 1 values such as Infinity are treated as missing"], result.Reading);
    }

    [Fact]
    public async Task Unsupported_columns_are_left_out_by_name_and_the_rest_is_imported()
    {
        var result = await _import.RunAsync(
            Write(
                ("id", (int[])[1, 2, 3]),
                (
                    "tags",
                    (string[][])
                        [
                            ["a"],
                            [],
                            ["b", "c"],
                        ]
                ),
                (
                    "ragged",
                    (float[][])
                        [
                            [1, 2],
                            [3],
                            [4],
                        ]
                ),
                // Two values per row on average, but ragged.
                (
                    "uneven",
                    (float[][])
                        [
                            [1, 2],
                            [3],
                            [4, 5, 6],
                        ]
                ),
                (
                    "gaps",
                    (float[][])
                        [
                            [1, 2],
                            [3, float.NaN],
                            [4, 5],
                        ]
                ),
                (
                    "bytes",
                    (byte[][])
                        [
                            [1],
                            [0xff],
                            [3],
                        ]
                )
            )
        );
        Assert.Equal(["id", "ragged", "uneven"], result.Schema.Select(c => c.Name));
        Assert.Equal(3, _import.Rows(result).Count);
        Assert.Equal(
            [
                "'tags' was skipped: it contains lists of other values than numbers or booleans",
                "'gaps' was skipped: row 2 has a list that contains NaN",
                "'bytes' was skipped: row 2 has 1 bytes that are not valid UTF-8",
            ],
            result.Reading
        );
    }

    [Fact]
    public async Task A_column_that_is_needed_is_not_left_out()
    {
        var request = new DatasetImportRequest
        {
            Name = "d",
            Files =
            [
                Write(
                    ("id", (int[])[1, 2]),
                    (
                        "v",
                        (float[][])
                            [
                                [1, 2],
                                [3],
                            ]
                    )
                ),
            ],
            ColumnKinds = new Dictionary<string, ColumnKind> { ["v"] = ColumnKind.Vector },
        };
        Assert.Equal(
            "t.parquet: column 'v' cannot be read as the requested type Vector, because its type in the file is Tensor ?.",
            await _import.RefusalAsync(request)
        );
        Assert.StartsWith(
            "t.parquet: none of its columns can be read: 'v' was skipped",
            await _import.RefusalAsync(
                Write(
                    (
                        "v",
                        (float[][])
                            [
                                [1, 2],
                                [float.NaN],
                            ]
                    )
                )
            )
        );
    }

    [Fact]
    public async Task Integers_of_more_than_64_bits_are_text_in_every_row()
    {
        var result = await _import.RunAsync(Write(("u", (ulong[])[1, ulong.MaxValue])));
        Assert.Equal(["1", "18446744073709551615"], _import.Rows(result).Select(r => r[0]));
    }

    [Fact]
    public async Task Row_numbers_that_pandas_stored_are_left_out()
    {
        var result = await _import.RunAsync(
            Write(("a", (int[])[1, 2]), ("__index_level_0__", (long[])[0, 5]))
        );
        Assert.Equal(["a"], result.Schema.Select(c => c.Name));
        Assert.Contains("pandas", Assert.Single(result.Reading));
    }

    [Fact]
    public async Task Column_names_may_differ_only_in_case()
    {
        var result = await _import.RunAsync(Write(("a", (int[])[1]), ("A", (string[])["x"])));
        Assert.Equal([1L, "x"], _import.Rows(result)[0][..^1]);
    }

    [Fact]
    public async Task Decimals_as_text_keep_all_digits_and_are_rounded_only_on_request()
    {
        decimal[] values = [19.90m, 100m, 9_007_199_254_740_992m, 9_007_199_254_740_993m];
        var path = _import.PathOf("decimals.parquet");
        using (var type = LogicalType.Decimal(29, 9))
        using (var writer = new ParquetFileWriter(path, [new Column<decimal>("x", type)]))
        {
            using (var group = writer.AppendRowGroup())
            using (var column = group.NextColumn().LogicalWriter<decimal>())
                column.WriteBatch(values);
            writer.Close();
        }

        Assert.Equal(
            ["19.9", "100", "9007199254740992", "9007199254740993"],
            await ReadAsync(ColumnKind.Text)
        );
        Assert.Equal(
            [19.9, 100.0, Math.Pow(2, 53), Math.Pow(2, 53)],
            await ReadAsync(ColumnKind.Number)
        );

        async Task<IEnumerable<object?>> ReadAsync(ColumnKind kind)
        {
            var request = new DatasetImportRequest
            {
                Name = "d",
                Files = [new DatasetSourceFile("decimals.parquet", path)],
                ColumnKinds = new Dictionary<string, ColumnKind> { ["x"] = kind },
            };
            return _import.Rows(await _import.RunAsync(request)).Select(row => row[0]);
        }
    }

    [Fact]
    public async Task Lists_keep_integers_that_a_vector_would_round()
    {
        var result = await _import.RunAsync(
            Write(
                ("tokens", Lists(1L, (1 << 24) - 1)),
                ("embedding", Lists(0.1, 1e30)),
                ("ids", Lists(1L, (1 << 24) + 1)),
                ("hashes", Lists(1u, uint.MaxValue)),
                ("wide", Lists(1L, (1L << 60) + 1)),
                ("doubles", Lists(1.0, (1 << 24) + 1))
            )
        );

        Assert.Equal(
            ["ids", "hashes", "wide"],
            result.Schema.Where(c => c.Kind is ColumnKind.Tensor).Select(c => c.Name)
        );
        Assert.Equal(
            ["[16777217]", "[4294967295]", "[1152921504606846977]"],
            _import.Rows(result)[1][2..5]
        );
        Assert.Matches("^warning: .*'doubles'.*t.parquet, row 2", Assert.Single(result.Reading));

        static T[][] Lists<T>(params T[] values) => [.. values.Select(value => (T[])[value])];
    }

    [Fact]
    public async Task A_parquet_file_that_is_cut_off_is_rejected()
    {
        var whole = await File.ReadAllBytesAsync(
            Write(("a", (int[])[1, 2, 3])).Path,
            TestContext.Current.CancellationToken
        );
        Assert.StartsWith(
            "cut.parquet: the Parquet file is incomplete or corrupt",
            await _import.RefusalAsync(_import.File("cut.parquet", whole[..^12]))
        );
    }

    private DatasetSourceFile Write(params (string Name, Array Values)[] columns)
    {
        var path = _import.PathOf("t.parquet");
        var schema = columns
            .Select(c => new Column(c.Values.GetType().GetElementType()!, c.Name))
            .ToArray();
        using var writer = new ParquetFileWriter(path, schema);
        using (var group = writer.AppendRowGroup())
            foreach (var (_, values) in columns)
                using (var column = group.NextColumn().LogicalWriter())
                    column.Apply(new ArrayWriter(values));
        writer.Close();
        return new DatasetSourceFile("t.parquet", path);
    }

    private sealed class ArrayWriter(Array values) : ILogicalColumnWriterVisitor<bool>
    {
        public bool OnLogicalColumnWriter<TValue>(LogicalColumnWriter<TValue> columnWriter)
        {
            columnWriter.WriteBatch((TValue[])values);
            return true;
        }
    }
}
