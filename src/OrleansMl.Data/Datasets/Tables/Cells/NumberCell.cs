namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>A numeric cell's interpretations with a decimal point and with a decimal comma.</summary>
/// <param name="Sign">A currency's sign, a percent sign, or null.</param>
internal readonly record struct NumberCell(NumberShape Point, NumberShape Comma, string? Sign)
{
    /// <summary>Whether the number is ambiguous, like 1.250.</summary>
    public bool IsAmbiguous =>
        Point.IsNumber && Comma.IsNumber && Point.HasGroups != Comma.HasGroups;
}
