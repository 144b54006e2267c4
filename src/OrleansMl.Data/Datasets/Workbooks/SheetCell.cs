namespace OrleansMl.Data.Datasets.Workbooks;

/// <summary>A cell's value as text; null where it has none.</summary>
/// <param name="Text">Numbers in invariant form, dates as 2024-01-15 or 2024-01-15 09:07:00.</param>
/// <param name="IsNumber">Whether the cell is numeric rather than a string of digits.</param>
internal readonly record struct SheetCell(string? Text, bool IsNumber = false);
