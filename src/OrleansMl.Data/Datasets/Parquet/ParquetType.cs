using OrleansMl.Contracts.Datasets;
using ParquetSharp;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>The dataset kind and storage encoding of a Parquet column's values.</summary>
internal sealed record ParquetType(ColumnKind Kind, ParquetCoding Coding = ParquetCoding.Plain)
{
    /// <summary>Nanoseconds per time unit.</summary>
    public long Unit { get; init; }

    /// <summary>The number of digits after the decimal point.</summary>
    public int Scale { get; init; }

    /// <summary>Whether all values are null.</summary>
    public bool IsEmpty { get; init; }

    /// <summary>Maps a Parquet type; returns null if it is unsupported.</summary>
    public static ParquetType? Of(PhysicalType physical, LogicalType logical) =>
        (physical, logical) switch
        {
            (PhysicalType.Boolean, _) => new(ColumnKind.Boolean),
            (PhysicalType.Int96, _) => new(ColumnKind.Date),
            // All of its values are missing.
            (_, NullLogicalType) => new(ColumnKind.Text) { IsEmpty = true },
            (_, DecimalLogicalType { Scale: var scale }) => new(
                scale == 0 ? ColumnKind.Integer : ColumnKind.Number,
                ParquetCoding.Decimal
            )
            {
                Scale = scale,
            },
            (PhysicalType.Int32 or PhysicalType.Int64, _) => OfInteger(logical),
            (PhysicalType.Float or PhysicalType.Double, _) => new(ColumnKind.Number),
            (PhysicalType.FixedLenByteArray, Float16LogicalType) => new(
                ColumnKind.Number,
                ParquetCoding.Half
            ),
            (PhysicalType.FixedLenByteArray, UuidLogicalType) => new(
                ColumnKind.Text,
                ParquetCoding.Uuid
            ),
            // Older writers do not annotate strings; invalid UTF-8 is detected on read.
            (
                PhysicalType.ByteArray,
                NoneLogicalType
                    or StringLogicalType
                    or EnumLogicalType
                    or JsonLogicalType
            ) => new(ColumnKind.Text),
            _ => null,
        };

    private static ParquetType? OfInteger(LogicalType logical) =>
        logical switch
        {
            NoneLogicalType or IntLogicalType { IsSigned: true } => new(ColumnKind.Integer),
            IntLogicalType => new(ColumnKind.Integer, ParquetCoding.Unsigned),
            DateLogicalType => new(ColumnKind.Date, ParquetCoding.Days),
            TimestampLogicalType { TimeUnit: var unit } => new(
                ColumnKind.Date,
                ParquetCoding.Timestamp
            )
            {
                Unit = Nanoseconds(unit),
            },
            TimeLogicalType { TimeUnit: var unit } => new(ColumnKind.Text, ParquetCoding.Time)
            {
                Unit = Nanoseconds(unit),
            },
            _ => null,
        };

    private static long Nanoseconds(TimeUnit unit) =>
        unit switch
        {
            TimeUnit.Millis => 1_000_000,
            TimeUnit.Micros => 1_000,
            _ => 1,
        };
}
