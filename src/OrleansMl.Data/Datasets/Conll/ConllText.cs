using System.Text;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets.Conll;

/// <summary>Renders a CoNLL file's sentences as text records, each on the line of its first word.</summary>
internal sealed class ConllText(ConllSentences sentences, TaggedWords tags) : RecordText
{
    private long _line;

    protected override bool Write(StringBuilder record)
    {
        if (sentences.Read() is not [_, ..] words)
            return false;

        for (_line++; _line < sentences.Line; _line++)
            record.Append('\n');

        var (text, spans) = tags.Join(words);
        var start = record.Length;
        AppendText(record, text, inQuotes: true);
        record.Append(Separator);
        AppendText(record, spans, inQuotes: true);
        EndRecord(record, start);
        return true;
    }

    protected override void Dispose(bool disposing)
    {
        sentences.Dispose();
        base.Dispose(disposing);
    }
}
