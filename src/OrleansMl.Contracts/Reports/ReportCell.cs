using System.Globalization;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Reports;

/// <summary>A cell of a report table, which contains a number, a string or nothing. In JSON, the cell is written as a number, a string or null.</summary>
/// <param name="Number">The cell's numeric value; null if the cell does not contain a number.</param>
/// <param name="Text">The cell's string value; null if the cell does not contain a string.</param>
[JsonConverter(typeof(ReportCellConverter))]
public readonly record struct ReportCell(double? Number, string? Text)
{
    /// <summary>Creates a cell that contains a number. NaN and infinity produce an empty cell.</summary>
    public static implicit operator ReportCell(double number) =>
        new(double.IsFinite(number) ? number : null, null);

    /// <summary>Creates a cell that contains a string. A null string produces an empty cell.</summary>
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
