namespace OrleansMl.Contracts.Datasets;

/// <summary>The data type of a dataset column.</summary>
[GenerateSerializer]
[Alias("oml.ColumnKind")]
public enum ColumnKind
{
    /// <summary>A 64-bit floating-point number; a missing value is null.</summary>
    Number = 0,

    /// <summary>A 64-bit integer.</summary>
    Integer = 1,

    /// <summary>True or false.</summary>
    Boolean = 2,

    /// <summary>A UTF-8 string, also used for categorical values.</summary>
    Text = 3,

    /// <summary>8-bit pixels in height, width, channels order; <see cref="DatasetColumn.Shape"/> gives the three dimensions.</summary>
    Image = 4,

    /// <summary>A vector of 32-bit floating-point numbers; <see cref="DatasetColumn.Shape"/> gives its length.</summary>
    Vector = 5,

    /// <summary>A date with an optional time: microseconds since 1970-01-01 00:00, without a time zone. A date without a time is stored as midnight.</summary>
    Date = 6,
}
