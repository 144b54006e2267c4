using System.Globalization;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Reports;

/// <summary>A table cell: a number, a string or empty. In JSON it is a number, a string or null.</summary>
/// <param name="Number">The number; null if the cell holds none.</param>
/// <param name="Text">The string; null if the cell holds none.</param>
[JsonConverter(typeof(ReportCellConverter))]
public readonly record struct ReportCell(double? Number, string? Text)
{
    /// <summary>Creates a cell with a number; NaN and infinity give an empty cell.</summary>
    public static implicit operator ReportCell(double number) =>
        new(double.IsFinite(number) ? number : null, null);

    /// <summary>Creates a cell with a string; null gives an empty cell.</summary>
    public static implicit operator ReportCell(string? text) => new(null, text);

    /// <summary>Formats the cell. Numbers of 1,000 or more are rounded to integers. Smaller numbers have up to four significant digits.</summary>
    public override string ToString() =>
        Number switch
        {
            null => Text ?? "",
            { } number when Math.Abs(number) is >= 1_000 and < 1e15 => number.ToString(
                "0",
                CultureInfo.InvariantCulture
            ),
            { } number => number.ToString("G4", CultureInfo.InvariantCulture),
        };
}
