namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>What the stored values of a Parquet column mean.</summary>
internal enum ParquetCoding
{
    /// <summary>Themselves.</summary>
    Plain,

    /// <summary>Whole numbers without a sign.</summary>
    Unsigned,

    /// <summary>Days since 1970-01-01.</summary>
    Days,

    /// <summary>A time since 1970-01-01, in <see cref="ParquetType.Unit"/>.</summary>
    Timestamp,

    /// <summary>A time since midnight, in <see cref="ParquetType.Unit"/>.</summary>
    Time,

    /// <summary>A length of time, in <see cref="ParquetType.Unit"/>.</summary>
    Duration,

    /// <summary>Whole numbers of 10^-<see cref="ParquetType.Scale"/>.</summary>
    Decimal,

    /// <summary>Floating-point numbers of 16 bits.</summary>
    Half,

    /// <summary>A UUID's 16 bytes.</summary>
    Uuid,
}
