using System.Text;
using System.Text.Json;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets.Json;

/// <summary>Renders a JSON file's objects as text records, each on its original starting line, or the next line if several share one.</summary>
internal sealed class JsonText(JsonRecords records, JsonTable table) : RecordText
{
    private readonly JsonElement[] _values = new JsonElement[table.Names.Count];
    private long _line;

    protected override bool Write(StringBuilder record)
    {
        using var next = records.Read(table.Layout);
        if (next is null)
            return false;
        for (_line++; _line < records.Line; _line++)
            record.Append('\n');
        Array.Clear(_values);
        foreach (var value in next.RootElement.EnumerateObject())
            if (table.IndexOf(value.Name) is { } place)
                _values[place] = value.Value;
        var start = record.Length;
        for (var i = 0; i < _values.Length; i++)
        {
            if (i > 0)
                record.Append(',');
            Append(record, _values[i]);
        }
        EndRecord(record, start);
        return true;
    }

    protected override void Dispose(bool disposing)
    {
        records.Dispose();
        base.Dispose(disposing);
    }

    private static void Append(StringBuilder record, JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.String:
                AppendText(record, value.GetString()!, inQuotes: true);
                break;
            case JsonValueKind.Number:
                AppendNumber(record, value.GetRawText());
                break;
            case JsonValueKind.Array:
                AppendText(
                    record,
                    value.GetRawText().Replace('\r', ' ').Replace('\n', ' '),
                    inQuotes: true
                );
                break;
            case JsonValueKind.True:
                record.Append("true");
                break;
            case JsonValueKind.False:
                record.Append("false");
                break;
            default:
                break;
        }
    }
}
