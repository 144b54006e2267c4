using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using ParquetSharp;

namespace OrleansMl.Data.Tests.Datasets.Lakes;

/// <summary>Parquet files and Delta Lake tables as Spark, Databricks and other programs write them.</summary>
public sealed class OtherWritersTests : IDisposable
{
    private static readonly byte[] Png = Convert.FromBase64String(
        "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg=="
    );

    private readonly Import _import = new();

    public void Dispose() => _import.Dispose();

    [Fact]
    public async Task A_footer_may_repeat_a_key()
    {
        var file = Write(
            "t.parquet",
            "n",
            [7L],
            metadata: new() { ["zone1"] = "UTC", ["zone2"] = "UTC" }
        );
        Replace(file, "zone2"u8, "zone1"u8);

        Assert.Equal([7L], await ValuesAsync(file));
    }

    [Fact]
    public async Task Rows_are_read_although_the_footers_total_is_zero()
    {
        var file = Write("t.parquet", "n", [7L]);

        // In Thrift, the total of 1 precedes the list of one row group.
        Replace(file, [0x16, 0x02, 0x19, 0x1C], [0x16, 0x00, 0x19, 0x1C]);

        Assert.Equal([7L], await ValuesAsync(file));
    }

    [Fact]
    public async Task A_page_with_a_wrong_checksum_is_rejected()
    {
        var file = Write("t.parquet", "s", ["intact"], options => options.EnablePageChecksum());
        Replace(file, "intact"u8, "broken"u8);

        Assert.Contains("checksum", await _import.RefusalAsync(file));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_encrypted_file_is_rejected_as_such(bool hasPlainFooter)
    {
        using var builder = new FileEncryptionPropertiesBuilder(new byte[16]);
        using var encryption = (hasPlainFooter ? builder.SetPlaintextFooter() : builder).Build();
        var file = Write("t.parquet", "n", [7L], options => options.Encryption(encryption));

        Assert.Contains("the Parquet file is encrypted", await _import.RefusalAsync(file));
    }

    [Fact]
    public async Task A_header_that_begins_like_an_encrypted_file_is_text() =>
        Assert.Equal([7L], await ValuesAsync(_import.File("t.csv", "PARENT,n\n7,1\n")));

    [Fact]
    public async Task A_part_without_rows_has_no_effect_on_lists()
    {
        var empty = Write<float[]>("0.parquet", "v", []);
        float[] point = [1, 2, 3];
        var result = await _import.RunAsync(empty, Write<float[]>("1.parquet", "v", [point]));
        var appended = await _import.RunAsync(
            new DatasetImportRequest
            {
                Name = "d",
                Files = [empty],
                AppendTo = Import.Commit(result),
                AllowsEmpty = true,
            }
        );

        Assert.Equal(point, Assert.Single(_import.Rows(result))[0]);
        Assert.Empty(appended.Shards);
    }

    [Fact]
    public async Task A_part_whose_lists_are_all_missing_makes_them_tensors()
    {
        var result = await _import.RunAsync(
            Write<float[]>(
                "0.parquet",
                "v",
                [
                    [1, 2],
                ]
            ),
            Write<float[]?>("1.parquet", "v", [null])
        );

        Assert.Equal(ColumnKind.Tensor, result.Schema[0].Kind);
        Assert.Null(_import.Rows(result)[1][0]);
    }

    [Fact]
    public async Task A_json_column_that_one_file_cannot_provide_is_skipped_in_all()
    {
        var result = await _import.RunAsync(
            _import.File("0.jsonl", """{"n": 1, "tag": {"a": 1}}""") with
            {
                IsInFolder = true,
            },
            _import.File("1.jsonl", """{"n": 2, "tag": "b"}""") with
            {
                IsInFolder = true,
            }
        );

        Assert.Equal(["n"], result.Schema.Select(column => column.Name));
        Assert.Equal(["tag"], result.SkippedColumns);
    }

    [Fact]
    public async Task Column_mapping_applies_if_only_writers_declare_it()
    {
        var part = Write("t/0.parquet", "col-x", [7L]);

        Assert.Equal(
            [7L],
            await ValuesAsync(Commit([part], "long", "name", writerFeature: "columnMapping"))
        );
        Assert.Contains(
            "got only others",
            await _import.RefusalAsync(Commit([part], "long", "name"))
        );
    }

    [Theory]
    [InlineData("variantShredding", "variant")]
    [InlineData("geospatial", "geometry(OGC:CRS84)")]
    public async Task A_feature_that_only_adds_a_type_skips_its_columns(string feature, string type)
    {
        var result = await _import.RunAsync(
            Commit(
                [Write("t/0.parquet", "x", [7L])],
                "long",
                readerFeature: feature,
                otherType: type
            )
        );

        Assert.Equal(7L, _import.Rows(result)[0][0]);
        Assert.Equal(["other"], result.SkippedColumns);
    }

    [Fact]
    public async Task A_delta_table_has_images_although_some_files_have_none()
    {
        DatasetSourceFile[] parts =
        [
            Write<byte[]?>("t/0.parquet", "x", [null]),
            Write<byte[]?>("t/1.parquet", "x", [Png]),
            Write<byte[]?>("t/2.parquet", "x", [null]),
        ];
        var result = await _import.RunAsync(Commit(parts, "binary"));

        Assert.Equal(ColumnKind.ImageFile, result.Schema[0].Kind);
        Assert.Equal([false, true, false], _import.Rows(result).Select(row => row[0] is not null));
    }

    private static void Replace(
        DatasetSourceFile file,
        ReadOnlySpan<byte> old,
        ReadOnlySpan<byte> replacement
    )
    {
        var bytes = File.ReadAllBytes(file.Path);
        while (bytes.AsSpan().IndexOf(old) is >= 0 and var start)
            replacement.CopyTo(bytes.AsSpan(start));
        File.WriteAllBytes(file.Path, bytes);
    }

    private async Task<IEnumerable<object?>> ValuesAsync(DatasetSourceFile file) =>
        _import.Rows(await _import.RunAsync(file)).Select(row => row[0]);

    private DatasetSourceFile Write<T>(
        string name,
        string column,
        T[] values,
        Action<WriterPropertiesBuilder>? configure = null,
        Dictionary<string, string>? metadata = null
    )
    {
        var path = _import.PathOf(name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var builder = new WriterPropertiesBuilder();
        configure?.Invoke(builder);
        using var properties = builder.Build();
        using var writer = new ParquetFileWriter(
            path,
            [new Column<T>(column)],
            properties,
            metadata
        );
        using (var group = writer.AppendRowGroup())
        using (var cells = group.NextColumn().LogicalWriter<T>())
            cells.WriteBatch(values);
        writer.Close();
        return new(name, path);
    }

    /// <summary>Writes the log of a table with the columns <c>x</c> and <c>other</c>.</summary>
    private DatasetSourceFile Commit(
        DatasetSourceFile[] parts,
        string type,
        string mode = "none",
        string readerFeature = "timestampNtz",
        string writerFeature = "timestampNtz",
        string otherType = "long"
    )
    {
        var schema = $$$"""
            {"fields": [
                {"name": "x", "type": "{{{type}}}", "metadata": {"delta.columnMapping.physicalName": "col-x"}},
                {"name": "other", "type": "{{{otherType}}}", "metadata": {"delta.columnMapping.physicalName": "col-other"}}]}
            """;
        string[] actions =
        [
            $$$"""{"protocol": {"minReaderVersion": 3, "readerFeatures": ["{{{readerFeature}}}"], "writerFeatures": ["{{{writerFeature}}}"]}}""",
            $$$"""{"metaData": {"configuration": {"delta.columnMapping.mode": "{{{mode}}}"}, "schemaString": {{{JsonSerializer.Serialize(schema)}}} }}""",
            .. parts.Select(part =>
                $$$"""{"add": {"path": "{{{Path.GetFileName(part.Path)}}}"}}"""
            ),
        ];
        Directory.CreateDirectory(_import.PathOf("t/_delta_log"));
        File.WriteAllLines(_import.PathOf("t/_delta_log/00000000000000000000.json"), actions);
        return new("t", _import.PathOf("t"));
    }
}
