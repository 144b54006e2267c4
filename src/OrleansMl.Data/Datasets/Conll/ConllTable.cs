using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Tables;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Data.Datasets.Conll;

/// <summary>A CoNLL file as a table with one row per sentence: its words joined by spaces, and the spans that its tags mark.</summary>
internal sealed class ConllTable : IForeignTable
{
    private const string Spans = "entities";
    private const int MaxTags = 10_000;

    private readonly Func<ConllSentences> _open;
    private readonly Dictionary<string, int> _tags = [];

    /// <summary>Scans the file for its tags.</summary>
    public ConllTable(DatasetSourceFile file, TableOptions options, DataOptions limits)
    {
        var form = EncodingDetector.Find(file, options.Encoding, whole: true);
        _open = () =>
            new ConllSentences(new DecodedText(file, form), file.Name, limits.MaxRecordLength);

        using var sentences = _open();
        while (sentences.Read() is [_, ..] words)
        {
            words.ForEach(word => _tags.TryAdd(word.Tag, _tags.Count));
            if (_tags.Count > MaxTags)
                throw new InvalidInputException(
                    $"{file.Name}: expected a tag in the last field of each line, but that field has more than {MaxTags:N0} different values."
                );
        }
    }

    public IReadOnlyList<string> Names { get; } = ["text", Spans];

    public IEnumerable<string> Notes =>
        [
            $"read as CoNLL: 'text' joins the first fields of a sentence with spaces, and '{Spans}' has the spans that the last fields tag",
        ];

    public bool HoldsSpans(string column) => column == Spans;

    public RecordText Read() =>
        new ConllText(
            _open(),
            _tags,
            new TagScheme([.. _tags.OrderBy(tag => tag.Value).Select(tag => tag.Key)])
        );
}
