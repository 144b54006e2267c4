using System.Buffers;
using DocumentFormat.OpenXml.Spreadsheet;

namespace OrleansMl.Data.Datasets.Workbooks;

/// <summary>A workbook's cell formats by style index.</summary>
internal sealed class SheetFormats
{
    private static readonly SearchValues<char> UnitsOfTime = SearchValues.Create("hHmMsS");

    private readonly SheetFormat[] _formats;

    public SheetFormats(Stylesheet? styles)
    {
        var codes = (styles?.NumberingFormats?.Elements<NumberingFormat>() ?? [])
            .Where(f => f.NumberFormatId is not null)
            .GroupBy(f => f.NumberFormatId!.Value)
            .ToDictionary(g => g.Key, g => Of(g.Last().FormatCode?.Value ?? ""));
        _formats =
        [
            .. (styles?.CellFormats?.Elements<CellFormat>() ?? []).Select(f =>
            {
                var id = f.NumberFormatId?.Value ?? 0;
                return codes.TryGetValue(id, out var format) ? format : OfBuiltIn(id);
            }),
        ];
    }

    public SheetFormat this[int style] =>
        style >= 0 && style < _formats.Length ? _formats[style] : SheetFormat.Number;

    // ECMA-376, 18.8.30; those from 27 on are dates of East Asian editions.
    private static SheetFormat OfBuiltIn(uint id) =>
        id switch
        {
            >= 14 and <= 17 or 22 or >= 27 and <= 31 or 36 or >= 50 and <= 54 or 57 or 58 =>
                SheetFormat.Date,
            >= 18 and <= 21 or >= 32 and <= 35 or 45 or 47 or 55 or 56 => SheetFormat.Time,
            46 => SheetFormat.Duration,
            _ => SheetFormat.Number,
        };

    /// <summary>Classifies a format code such as <c>dd/mm/yyyy</c> or <c>[$-409]h:mm AM/PM</c> by its first section's letters outside quotes and brackets.</summary>
    public static SheetFormat Of(string code)
    {
        var day = false;
        var time = false;
        for (var i = 0; i < code.Length && code[i] != ';'; i++)
            switch (code[i])
            {
                case '"':
                    i = End(code, i, '"');
                    break;
                case '[':
                    var end = End(code, i, ']');
                    // [h]:mm, not [Magenta].
                    if (
                        end > i + 1
                        && code.AsSpan(i + 1, end - i - 1).IndexOfAnyExcept(UnitsOfTime) < 0
                    )
                        return SheetFormat.Duration;
                    i = end;
                    break;
                case '\\' or '_' or '*':
                    i++;
                    break;
                case 'd' or 'D' or 'y' or 'Y' or 'e' or 'b':
                    day = true;
                    break;
                case 'h' or 'H' or 's' or 'S':
                    time = true;
                    break;
                case 'G'
                or 'g'
                    when code.AsSpan(i).StartsWith("General", StringComparison.OrdinalIgnoreCase):
                    return SheetFormat.Number;
                case 'm' or 'M' when !time:
                    // 'm' means months unless combined with hours or seconds.
                    day |= !code.AsSpan(i).ContainsAny("hHsS");
                    time |= !day;
                    break;
                case '0' or '#' or '?' when !day && !time:
                    // Letters after a digit placeholder are an exponent or a unit: 0.00e+00, 0.0 m.
                    return SheetFormat.Number;
                default:
                    break;
            }
        return day ? SheetFormat.Date
            : time ? SheetFormat.Time
            : SheetFormat.Number;
    }

    private static int End(string code, int start, char mark) =>
        code.IndexOf(mark, start + 1) is var end and >= 0 ? end : code.Length - 1;
}
