using System.Text;
using OrleansMl.Data.Datasets.Tables;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Data.Datasets.Conll;

/// <summary>Renders a CoNLL file's sentences as text records, each on the line of its first word.</summary>
internal sealed class ConllText(
    ConllSentences sentences,
    IReadOnlyDictionary<string, int> tags,
    TagScheme scheme
) : RecordText
{
    private long _line;

    protected override bool Write(StringBuilder record)
    {
        if (sentences.Read() is not [_, ..] words)
            return false;

        for (_line++; _line < sentences.Line; _line++)
            record.Append('\n');

        List<int> starts = [0];
        foreach (var word in words)
            starts.Add(starts[^1] + word.Word.EnumerateRunes().Count() + 1);
        var spans = scheme
            .Decode(words.ConvertAll(word => tags[word.Tag]))
            .Select(entity => new TextSpan(
                starts[entity.First],
                starts[entity.Last + 1] - 1,
                entity.Type
            ));

        var start = record.Length;
        AppendText(record, string.Join(' ', words.Select(word => word.Word)), inQuotes: true);
        record.Append(Separator);
        AppendText(record, SpanText.Write(spans), inQuotes: true);
        EndRecord(record, start);
        return true;
    }

    protected override void Dispose(bool disposing)
    {
        sentences.Dispose();
        base.Dispose(disposing);
    }
}
