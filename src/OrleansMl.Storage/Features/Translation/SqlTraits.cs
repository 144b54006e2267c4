namespace OrleansMl.Storage.Features.Translation;

/// <summary>What is known about a value in addition to its type.</summary>
[Flags]
internal enum SqlTraits
{
    None = 0,

    /// <summary>A string literal, which takes the type of whatever it is combined with.</summary>
    StringLiteral = 1,

    /// <summary>Text that SQLite expressions commonly use as a number, such as the result of substr.</summary>
    NumericText = 2,

    /// <summary>Text that consists of digits, such as the result of strftime('%Y', …).</summary>
    IntegerText = 4,

    /// <summary>The difference of two timestamps: DuckDB splits it into days and less than 24 hours.</summary>
    Difference = 8,

    /// <summary>A sum of intervals, whose days and hours may have different signs in DuckDB.</summary>
    IntervalSum = 16,
}
