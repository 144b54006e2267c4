using OrleansMl.Contracts;
using OrleansMl.Updates.Tasks;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Conll;

/// <summary>Converts words with one tag each to a text and its spans. All of a file's tags are added first, because together they show the scheme.</summary>
/// <param name="file">The file's name, for messages.</param>
internal sealed class TaggedWords(string file)
{
    public const string Text = "text";
    public const string Spans = "entities";

    private const int MaxTags = 10_000;
    private const int MaxNamed = 8;

    private readonly Dictionary<string, int> _tags = [];

    private TagScheme Scheme =>
        field ??= new([.. _tags.OrderBy(tag => tag.Value).Select(tag => tag.Key)]);

    /// <summary>The types that were found, and a warning about tags that do not fit the others.</summary>
    public IEnumerable<string> Notes
    {
        get
        {
            yield return Scheme.Types.Count == 0
                ? "warning: no word has an entity's tag"
                : $"the spans have the types {Name(Scheme.Types)}";

            var odd = _tags.Keys.Where(tag => !TagScheme.LooksLikeTag(tag)).ToList();
            if (
                odd.Count > 0
                && _tags.Keys.Count(tag => tag.Length > 2 && TagScheme.LooksLikeTag(tag))
                    > odd.Count
            )
                yield return $"warning: unlike the other tags, {Name(odd)} have no prefix such as B- or I-, and were read as entity types";
        }
    }

    /// <exception cref="InvalidInputException">There are too many different values for tags.</exception>
    public void Add(IEnumerable<string> tags)
    {
        foreach (var tag in tags)
            _tags.TryAdd(tag, _tags.Count);

        if (_tags.Count > MaxTags)
            throw new InvalidInputException(
                Invariant(
                    $"{file}: expected a tag for each word, but the tags have more than {MaxTags:N0} different values."
                )
            );
    }

    /// <summary>Returns the words joined by spaces, and their spans as JSON.</summary>
    public (string Text, string Spans) Join(IReadOnlyList<(string Word, string Tag)> words)
    {
        List<int> starts = [0];
        foreach (var (word, _) in words)
            starts.Add(starts[^1] + word.EnumerateRunes().Count() + 1);

        var spans = Scheme
            .Decode([.. words.Select(word => _tags[word.Tag])])
            .Select(entity => new TextSpan(
                starts[entity.First],
                starts[entity.Last + 1] - 1,
                entity.Type
            ));
        return (string.Join(' ', words.Select(word => word.Word)), SpanText.Write(spans));
    }

    private static string Name(IReadOnlyList<string> values) =>
        string.Join(", ", values.Take(MaxNamed).Select(value => $"'{value}'"))
        + (values.Count > MaxNamed ? Invariant($" and {values.Count - MaxNamed:N0} more") : "");
}
