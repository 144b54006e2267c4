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

    /// <summary>
    /// An image of 8-bit pixels, stored in the order height, width, channels. <see cref="DatasetColumn.Shape"/> gives the image's three
    /// dimensions.
    /// </summary>
    Image = 4,

    /// <summary>A vector of 32-bit floating-point numbers; <see cref="DatasetColumn.Shape"/> gives its length.</summary>
    Vector = 5,

    /// <summary>
    /// A date with an optional time of day, stored as microseconds since 1970-01-01 00:00 without a time zone. A date that has no time of
    /// day is stored as midnight of that day.
    /// </summary>
    Date = 6,

    /// <summary>
    /// A JPEG, PNG or WebP file of any size. A dataset stores each distinct file once, and the cell holds the file's SHA-256. A request
    /// holds the file itself.
    /// </summary>
    ImageFile = 7,

    /// <summary>
    /// An array of any rank, whose elements are 64-bit integers or 32-bit floats (<see cref="DatasetColumn.Datatype"/>).
    /// <see cref="DatasetColumn.Shape"/> gives its dimensions, with -1 for a length that varies by row.
    /// </summary>
    Tensor = 8,
}
