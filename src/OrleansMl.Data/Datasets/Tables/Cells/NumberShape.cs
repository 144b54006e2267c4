namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>The properties of a number's text under a given decimal mark.</summary>
/// <param name="HasDecimals">Whether it has a nonzero fraction or an exponent, and so is not read as an integer.</param>
/// <param name="HasGroups">Whether it has thousands separators.</param>
/// <param name="Digits">The number of digits in the integer part.</param>
/// <param name="HasLeadingZeros">Whether parsing would drop leading zeros, as in a postal code.</param>
internal readonly record struct NumberShape(
    bool IsNumber,
    bool HasDecimals,
    bool HasGroups,
    int Digits,
    bool HasLeadingZeros
);
