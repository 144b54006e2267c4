using OrleansMl.Core.Datasets;
using OrleansMl.Core.Parsing;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>
/// Recognizes tab-separated files without quoting, which is how the media type <c>text/tab-separated-values</c> defines them. If such a
/// file is read like CSV, a value that starts with a quote is an error, or swallows all rows up to the next quote.
/// </summary>
internal sealed class UnescapedQuotes(
    DatasetSourceFile file,
    FileEncoding encoding,
    int skippedLines,
    DataOptions limits
)
{
    /// <summary>Returns the first line that quoting would break, if each line is a complete row without quoting. Reads the whole file.</summary>
    public long? FindLine() =>
        FindWidth() is { } width && FindBrokenLine(width) is { } line && AreAllLinesRows(width)
            ? line
            : null;

    private static bool SkipTitles(RecordReader reader)
    {
        while (reader.TryRead(out _) is true)
        {
            if (reader.Count > 1)
                return true;
        }
        return false;
    }

    // Null if the whole first row is quoted: its writer does use quoting, so a stray quote is an error.
    private int? FindWidth()
    {
        using var reader = Open(ignoresQuotes: true);
        return
            SkipTitles(reader)
            && Enumerable.Range(0, reader.Count).Any(i => reader[i] is not ['"', .., '"'])
            ? reader.Count
            : null;
    }

    private long? FindBrokenLine(int width)
    {
        using var reader = Open(ignoresQuotes: false);
        bool? read;
        while ((read = reader.TryRead(out _)) is true)
        {
            if (reader.SpansLines)
                return reader.Line;
            if (reader.Count < width && Enumerable.Range(0, reader.Count).Any(HidesTab))
                return reader.Line;
        }
        return read is null ? reader.Line : null;

        bool HidesTab(int field) => reader[field].Contains('\t');
    }

    private bool AreAllLinesRows(int width)
    {
        using var reader = Open(ignoresQuotes: true);
        SkipTitles(reader);

        bool? read;
        while ((read = reader.TryRead(out _)) is true)
        {
            var count = reader.Count;
            while (count > width && reader[count - 1].IsEmpty)
                count--;
            if (count != width)
                return false;
        }
        return read is false;
    }

    private RecordReader Open(bool ignoresQuotes)
    {
        var reader = new RecordReader(
            new DecodedText(file, encoding),
            file.Name,
            '\t',
            limits.MaxRecordLength
        )
        {
            IgnoresQuotes = ignoresQuotes,
        };
        reader.SkipLines(skippedLines);
        return reader;
    }
}
