namespace OrleansMl.Storage.Features.Translation;

/// <summary>The static type of an expression, and how SQLite holds its values.</summary>
internal enum SqlType
{
    Null,

    /// <summary>The integer 0 or 1.</summary>
    Boolean,
    Integer,

    /// <summary>The double nearest to a decimal with <see cref="TypedSql.Scale"/> digits after the point.</summary>
    Decimal,
    Double,
    Text,

    /// <summary>Microseconds since 1970, at midnight.</summary>
    Date,

    /// <summary>A date column, whose schema does not say whether it has times: a timestamp that is written as a date at midnight.</summary>
    DateOrTimestamp,

    /// <summary>Microseconds since 1970.</summary>
    Timestamp,

    /// <summary>Microseconds as a double, so that scaling cannot overflow. Where a number is needed, it counts days.</summary>
    Interval,

    /// <summary>An interval of calendar months, as an integer.</summary>
    Months,

    /// <summary>The result of a SQLite function such as json_extract, whose type is known only per value.</summary>
    Any,
}
