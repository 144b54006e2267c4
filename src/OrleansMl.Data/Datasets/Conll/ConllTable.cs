using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets.Tables;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Conll;

/// <summary>A CoNLL file as a table with one row per sentence: its words joined by spaces, and the spans that its tags mark.</summary>
internal sealed class ConllTable : IForeignTable
{
    private const int SampledLines = 20_000;
    private const int SampledCharacters = 1 << 22;

    private readonly Func<ConllSentences> _open;
    private readonly TaggedWords _tags;

    /// <summary>Finds the file's layout, and scans it for its tags.</summary>
    public ConllTable(DatasetSourceFile file, TableOptions options, DataOptions limits)
    {
        var form = FileEncoding.Of(file, options.Encoding);
        var sample = ReadSample(OpenLines());
        var layout = ConllLayout.Find(sample)
            ?? throw new InvalidInputException(
                $"{file.Name}: expected a word and its tag on each line, separated by a space or tab, but no field holds tags such as O, B-PER and I-PER."
            );
        var known = sample
            .Where(line => line is [not '#', ..])
            .Select(line => layout.Read(line)?.Tag)
            .OfType<string>()
            .ToHashSet();
        _open = () => new ConllSentences(OpenLines(), layout, known);

        _tags = new TaggedWords(file.Name);
        using var sentences = _open();
        while (sentences.Read() is [_, ..] words)
            _tags.Add(words.Select(word => word.Tag));
        Notes = [.. Describe(layout, sentences), .. _tags.Notes];

        ConllLines OpenLines() =>
            new(new DecodedText(file, form), file.Name, limits.MaxRecordLength);
    }

    public IReadOnlyList<string> Names { get; } = [TaggedWords.Text, TaggedWords.Spans];

    public IEnumerable<string> Notes { get; }

    public bool HoldsSpans(string column) => column == TaggedWords.Spans;

    public bool HoldsTaggedWords(string column) => column == TaggedWords.Spans;

    public bool IsDerived(string column) => true;

    public RecordText Read() => new ConllText(_open(), _tags);

    private static List<string> ReadSample(ConllLines lines)
    {
        using var owned = lines;
        List<string> sample = [];
        for (
            var left = SampledCharacters;
            left > 0 && sample.Count < SampledLines && lines.Read() is { } line;
            left -= line.Length
        )
            sample.Add(line);
        return sample;
    }

    private static IEnumerable<string> Describe(ConllLayout layout, ConllSentences read)
    {
        yield return Invariant(
            $"read as CoNLL: '{TaggedWords.Text}' joins the words in field {layout.Word + 1} with spaces, and '{TaggedWords.Spans}' has the spans that field {layout.Tag + 1} tags"
        );
        if (layout.OtherTags.Count > 0)
            yield return $"the tags in field {string.Join(" and ", layout.OtherTags.Select(field => field + 1))} were skipped";
        if (read.Comments > 0)
            yield return $"{Plurals.Count(read.Comments, "comment line was", "comment lines were")} skipped";
        if (read.BlankWords > 0)
            yield return $"{Plurals.Count(read.BlankWords, "line has", "lines have")} a tag but no word, and {(read.BlankWords == 1 ? "was" : "were")} skipped";
    }
}
