using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using ParquetSharp;
using ParquetSharp.Schema;

namespace OrleansMl.Data.Tests.Datasets;

/// <summary>Types as other programs store them: each column is written with its physical type.</summary>
public sealed class ParquetTypesTests : IDisposable
{
    private readonly Import _import = new();

    public void Dispose() => _import.Dispose();

    [Fact]
    public Task Dates_and_times_of_every_unit_are_dates() =>
        CheckAsync(
            ColumnKind.Date,
            [
                (LogicalType.Date(), PhysicalType.Int32, -1, [-1], "1969-12-31"),
                (
                    Timestamp(TimeUnit.Millis),
                    PhysicalType.Int64,
                    -1,
                    [-1L],
                    "1969-12-31 23:59:59.999"
                ),
                (
                    Timestamp(TimeUnit.Micros),
                    PhysicalType.Int64,
                    -1,
                    [1L],
                    "1970-01-01 00:00:00.000001"
                ),
                // Half a microsecond is cut off, before 1970 as after it.
                (
                    Timestamp(TimeUnit.Nanos),
                    PhysicalType.Int64,
                    -1,
                    [-500L],
                    "1969-12-31 23:59:59.999999"
                ),
                (
                    LogicalType.None(),
                    PhysicalType.Int96,
                    -1,
                    [new Int96(1000, 0, 2_440_589)],
                    "1970-01-02 00:00:00.000001"
                ),
            ]
        );

    [Fact]
    public Task Decimals_of_every_physical_type_are_numbers() =>
        CheckAsync(
            ColumnKind.Number,
            [
                (LogicalType.Decimal(9, 2), PhysicalType.Int32, -1, [-4505], -45.05),
                (
                    LogicalType.Decimal(18, 3),
                    PhysicalType.Int64,
                    -1,
                    [1_000_000_000_000_001L],
                    1_000_000_000_000.001
                ),
                (
                    LogicalType.Decimal(5, 2),
                    PhysicalType.FixedLenByteArray,
                    3,
                    [Bytes(0xFF, 0xFF, 0xFE)],
                    -0.02
                ),
                // 10^20 / 10^18
                (
                    LogicalType.Decimal(30, 18),
                    PhysicalType.ByteArray,
                    -1,
                    [Bytes(0x05, 0x6B, 0xC7, 0x5E, 0x2D, 0x63, 0x10, 0, 0)],
                    100.0
                ),
                (
                    LogicalType.Float16(),
                    PhysicalType.FixedLenByteArray,
                    2,
                    [Bytes(0x00, 0x45)],
                    5.0
                ),
            ]
        );

    [Fact]
    public Task Decimals_that_a_float_would_round_are_text() =>
        CheckAsync(
            ColumnKind.Text,
            [
                (
                    LogicalType.Decimal(18, 2),
                    PhysicalType.Int64,
                    -1,
                    [-9_007_199_254_740_993L],
                    "-90071992547409.93"
                ),
                // 2^64 / 10^2
                (
                    LogicalType.Decimal(30, 2),
                    PhysicalType.ByteArray,
                    -1,
                    [Bytes(1, 0, 0, 0, 0, 0, 0, 0, 0)],
                    "184467440737095516.16"
                ),
            ]
        );

    [Fact]
    public Task Decimals_without_decimals_are_integers() =>
        CheckAsync(
            ColumnKind.Integer,
            [
                (
                    LogicalType.Decimal(38, 0),
                    PhysicalType.FixedLenByteArray,
                    16,
                    [Bytes([.. new byte[14], 1, 0])],
                    256L
                ),
                (LogicalType.Int(16, isSigned: false), PhysicalType.Int32, -1, [65_535], 65_535L),
            ]
        );

    [Fact]
    public Task Annotated_and_plain_strings_UUIDs_and_times_of_day_are_text() =>
        CheckAsync(
            ColumnKind.Text,
            [
                (
                    LogicalType.None(),
                    PhysicalType.ByteArray,
                    -1,
                    [Bytes([.. "häuser"u8])],
                    "häuser"
                ),
                (LogicalType.Enum(), PhysicalType.ByteArray, -1, [Bytes([.. "RED"u8])], "RED"),
                (
                    LogicalType.Uuid(),
                    PhysicalType.FixedLenByteArray,
                    16,
                    [Bytes([.. Enumerable.Range(0, 16).Select(b => (byte)b)])],
                    "00010203-0405-0607-0809-0a0b0c0d0e0f"
                ),
                (
                    LogicalType.Time(true, TimeUnit.Millis),
                    PhysicalType.Int32,
                    -1,
                    [34_020_500],
                    "09:27:00.5"
                ),
            ]
        );

    private static LogicalType Timestamp(TimeUnit unit) =>
        LogicalType.Timestamp(isAdjustedToUtc: true, unit);

    private static byte[] Bytes(params byte[] bytes) => bytes;

    private async Task CheckAsync(
        ColumnKind kind,
        (
            LogicalType Logical,
            PhysicalType Physical,
            int Length,
            object[] Values,
            object Expected
        )[] columns
    )
    {
        var path = _import.PathOf("t.parquet");
        using var schema = new GroupNode(
            "schema",
            Repetition.Required,
            [
                .. columns.Select(
                    (c, i) =>
                        new PrimitiveNode(
                            $"c{i}",
                            Repetition.Optional,
                            c.Logical,
                            c.Physical,
                            c.Length
                        )
                ),
            ]
        );
        using (var properties = WriterProperties.GetDefaultWriterProperties())
        using (var writer = new ParquetFileWriter(path, schema, properties))
        {
            using (var group = writer.AppendRowGroup())
                foreach (var column in columns)
                    using (var values = group.NextColumn())
                        Write(values, column.Values[0]);
            writer.Close();
        }
        var result = await _import.RunAsync(new DatasetSourceFile("t.parquet", path));
        Assert.All(result.Schema, c => Assert.Equal(kind, c.Kind));
        var rows = _import.Rows(result);
        object? Shown(object? value) =>
            kind == ColumnKind.Date && value is long date ? DatasetDates.Format(date) : value;
        Assert.Equal(columns.Select(c => c.Expected), rows[0][..^1].Select(Shown));
        Assert.All(rows[1][..^1], Assert.Null);
    }

    // The value, then a missing one.
    private static void Write(ColumnWriter column, object value)
    {
        short[] levels = [1, 0];
        var pinned = GCHandle.Alloc(value as byte[], GCHandleType.Pinned);
        switch (column)
        {
            case ColumnWriter<int> numbers:
                numbers.WriteBatch(2, levels, default, [(int)value]);
                break;
            case ColumnWriter<long> numbers:
                numbers.WriteBatch(2, levels, default, [(long)value]);
                break;
            case ColumnWriter<Int96> times:
                times.WriteBatch(2, levels, default, [(Int96)value]);
                break;
            case ColumnWriter<FixedLenByteArray> bytes:
                var start = pinned.AddrOfPinnedObject();
                bytes.WriteBatch(2, levels, default, [new FixedLenByteArray(start)]);
                break;
            default:
                ((ColumnWriter<ByteArray>)column).WriteBatch(
                    2,
                    levels,
                    default,
                    [new ByteArray(pinned.AddrOfPinnedObject(), ((byte[])value).Length)]
                );
                break;
        }
        pinned.Free();
    }
}
