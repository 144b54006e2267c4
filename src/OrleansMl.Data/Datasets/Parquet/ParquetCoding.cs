namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>The logical interpretation of a Parquet column's physical values.</summary>
internal enum ParquetCoding
{
    /// <summary>No conversion.</summary>
    Plain,

    /// <summary>Unsigned integers.</summary>
    Unsigned,

    /// <summary>Days since 1970-01-01.</summary>
    Days,

    /// <summary>A time since 1970-01-01, in <see cref="ParquetType.Unit"/>.</summary>
    Timestamp,

    /// <summary>A time since midnight, in <see cref="ParquetType.Unit"/>.</summary>
    Time,

    /// <summary>A length of time, in <see cref="ParquetType.Unit"/>.</summary>
    Duration,

    /// <summary>Integer multiples of 10^-<see cref="ParquetType.Scale"/>.</summary>
    Decimal,

    /// <summary>Floating-point numbers of 16 bits.</summary>
    Half,

    /// <summary>A UUID's 16 bytes.</summary>
    Uuid,
}
