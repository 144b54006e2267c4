using System.Text;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets.Workbooks;

/// <summary>A sheet's rows as text: row 7 of the sheet is line 7.</summary>
/// <param name="sheet">The sheet's rows from the first.</param>
/// <param name="width">The number of cells in every line.</param>
/// <param name="document">The containing document, which this instance disposes.</param>
internal sealed class SheetText(SheetReader sheet, int width, IDisposable document) : RecordText
{
    private long _line;

    protected override bool Write(StringBuilder record)
    {
        if (!sheet.Read())
            return false;
        record.Append('\n', (int)(sheet.Row - _line - 1));
        _line = sheet.Row;
        for (var c = 0; c < Math.Max(width, sheet.Cells.Count); c++)
        {
            if (c > 0)
                record.Append(',');
            if (c >= sheet.Cells.Count || sheet.Cells[c] is not { Text: { } text } cell)
                continue;
            if (cell.IsNumber)
                AppendNumber(record, text);
            else
                AppendText(record, text, inQuotes: false);
        }
        record.Append('\n');
        return true;
    }

    protected override void Dispose(bool disposing)
    {
        sheet.Dispose();
        document.Dispose();
        base.Dispose(disposing);
    }
}
