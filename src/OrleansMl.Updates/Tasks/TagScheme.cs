namespace OrleansMl.Updates.Tasks;

/// <summary>
/// Converts between entities and the tags of their words. It reads BIO, BIOES, BILOU and BMES as <c>seqeval</c> reads the first three by
/// default, also spelled as <c>B_PER</c>, <c>b-per</c>, <c>PER-B</c> or a bare <c>B</c>. Equal tags without a prefix form one entity if
/// the scheme has the tag <c>O</c>, and otherwise label single words, as parts of speech do.
/// </summary>
public sealed class TagScheme
{
    /// <summary>The tag of a word that belongs to no entity.</summary>
    public const string Outside = "O";

    /// <summary>The type of the entities whose tags have none.</summary>
    private const string Untyped = "ENTITY";

    private const string Prefixes = "BIESLUM";

    private readonly (char Prefix, string Type)[] _tags;
    private readonly Dictionary<(char, string), int> _indexes = [];

    /// <summary>Reads the tags, in the order of a model's scores.</summary>
    public TagScheme(IReadOnlyList<string> tags)
    {
        ArgumentNullException.ThrowIfNull(tags);

        _tags = Split(tags);
        foreach (var (index, tag) in _tags.Index())
            _indexes.TryAdd(tag, index);

        Types =
        [
            .. _tags
                .Where(tag => tag.Prefix != 'O')
                .Select(tag => tag.Type)
                .Distinct(StringComparer.Ordinal),
        ];
    }

    /// <summary>The entity types.</summary>
    public IReadOnlyList<string> Types { get; }

    /// <summary>The index of <see cref="Outside"/>, or null if the scheme lacks it.</summary>
    public int? OutsideIndex => Find("O", "");

    /// <summary>The tags in the spelling that devices read: <c>O</c>, or B, I, E or S, a hyphen and the type.</summary>
    public IReadOnlyList<string> StandardTags =>
        [.. _tags.Select(tag => tag.Prefix == 'O' ? Outside : $"{tag.Prefix}-{tag.Type}")];

    /// <summary>Returns whether a value is <c>O</c> or has a prefix, in any of the spellings.</summary>
    public static bool LooksLikeTag(string value) =>
        value is Outside or "o" || Parse(value) is not null;

    /// <summary>Returns the BIO tags of some entity types.</summary>
    public static IReadOnlyList<string> Bio(IEnumerable<string> types) =>
        [Outside, .. types.SelectMany(type => new[] { $"B-{type}", $"I-{type}" })];

    /// <summary>Returns the index of the tag for one of an entity's words, or null if the scheme lacks its type.</summary>
    public int? IndexOf(string type, bool isFirst, bool isLast) =>
        Find(
            (isFirst, isLast) switch
            {
                (true, true) => "SBIE",
                (true, false) => "BISE",
                (false, true) => "EIBS",
                _ => "IBSE",
            },
            type
        );

    /// <summary>Returns the entities in the tag indexes of consecutive words, with the positions of their first and last words.</summary>
    public IEnumerable<(string Type, int First, int Last)> Decode(IReadOnlyList<int> words)
    {
        for (var last = 0; last < words.Count; last++)
        {
            var first = last;
            var (prefix, type) = _tags[words[last]];
            if (prefix == 'O')
                continue;

            while (last + 1 < words.Count && Continues(_tags[words[last]], _tags[words[last + 1]]))
                last++;
            yield return (type, first, last);
        }
    }

    private static bool Continues(
        (char Prefix, string Type) word,
        (char Prefix, string Type) next
    ) => word.Prefix is 'B' or 'I' && next.Prefix is 'I' or 'E' && word.Type == next.Type;

    // A single 'L-S' or 'I' among other labels is a name, so the rarer spellings count only if all tags have them and one begins an entity.
    private static (char Prefix, string Type)[] Split(IReadOnlyList<string> tags)
    {
        var isRegular = tags.All(LooksLikeTag) && tags.Any(tag => Parse(tag) is ('B', _));
        var plain = tags.Contains(Outside, StringComparer.Ordinal) ? 'I' : 'S';
        return
        [
            .. tags.Select(tag =>
                tag switch
                {
                    Outside => ('O', ""),
                    _ when isRegular => Parse(tag) ?? ('O', ""),
                    ['B' or 'I' or 'E' or 'S' or 'L' or 'U', '-', _, ..] => Parse(tag)!.Value,
                    _ => (plain, tag),
                }
            ),
        ];
    }

    private static (char Prefix, string Type)? Parse(string tag) =>
        tag switch
        {
            [var first, '-' or '_', _, ..] when IsPrefix(first) => (Standard(first), tag[2..]),
            [_, .., '-' or '_', var last] when IsPrefix(last) => (Standard(last), tag[..^2]),
            [var only] when IsPrefix(only) => (Standard(only), Untyped),
            _ => null,
        };

    private static bool IsPrefix(char letter) =>
        Prefixes.Contains(letter, StringComparison.OrdinalIgnoreCase);

    private static char Standard(char prefix) =>
        char.ToUpperInvariant(prefix) switch
        {
            'L' => 'E',
            'U' => 'S',
            'M' => 'I',
            var other => other,
        };

    private int? Find(string prefixes, string type)
    {
        foreach (var prefix in prefixes)
        {
            if (_indexes.TryGetValue((prefix, type), out var index))
                return index;
        }

        return null;
    }
}
