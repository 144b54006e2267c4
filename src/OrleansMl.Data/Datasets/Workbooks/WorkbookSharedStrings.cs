using System.Text;
using System.Xml;
using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Workbooks;

/// <summary>Reads a workbook's shared string table.</summary>
internal static class WorkbookSharedStrings
{
    /// <param name="reader">The part's markup.</param>
    /// <param name="max">The memory limit in bytes.</param>
    public static List<string> Read(XmlReader reader, string name, long max)
    {
        var texts = new List<string>();
        var bytes = 0L;
        while (reader.Read())
        {
            if (reader.NodeType != XmlNodeType.Element || reader.LocalName != "si")
                continue;
            var text = ReadText(reader);
            texts.Add(text);
            // Add 22 bytes of string overhead and the list slot.
            bytes += (2 * text.Length) + 30;
            if (bytes > max)
                throw new InvalidInputException(
                    Invariant(
                        $"{name}: the workbook's strings exceed the memory limit of {max} bytes (Data:{nameof(DataOptions.MaxWorkbookTexts)}). Save the sheet as CSV, which is streamed."
                    )
                );
        }
        return texts;
    }

    /// <summary>Reads the text of an element and its runs, skipping phonetic hints. Leaves the reader at the element's end.</summary>
    public static string ReadText(XmlReader reader)
    {
        if (reader.IsEmptyElement)
            return "";
        string? only = null;
        StringBuilder? runs = null;
        var depth = reader.Depth;
        while (reader.Read() && reader.Depth > depth)
        {
            if (reader.NodeType != XmlNodeType.Element)
                continue;
            if (reader.LocalName == "rPh")
            {
                SkipElement(reader);
                continue;
            }
            if (reader.LocalName != "t")
                continue;
            var text = Content(reader);
            if (only is not null)
                runs ??= new StringBuilder(only);
            runs?.Append(text);
            only ??= text;
        }
        return Unescape(runs?.ToString() ?? only ?? "");
    }

    /// <summary>Reads an element's direct text and leaves the reader at its end.</summary>
    public static string Content(XmlReader reader)
    {
        if (reader.IsEmptyElement)
            return "";
        var depth = reader.Depth;
        var text = "";
        while (reader.Read() && reader.Depth > depth)
            if (
                reader.NodeType
                is XmlNodeType.Text
                    or XmlNodeType.CDATA
                    or XmlNodeType.Whitespace
                    or XmlNodeType.SignificantWhitespace
            )
                text += reader.Value;
        return text;
    }

    // Characters that XML cannot hold are escaped like _x000D_.
    private static string Unescape(string text) =>
        text.Contains("_x", StringComparison.Ordinal) ? XmlConvert.DecodeName(text) : text;

    private static void SkipElement(XmlReader reader)
    {
        if (reader.IsEmptyElement)
            return;
        var depth = reader.Depth;
        while (reader.Read() && reader.Depth > depth) { }
    }
}
