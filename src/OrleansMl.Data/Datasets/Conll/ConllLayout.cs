using System.Text;
using System.Text.RegularExpressions;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Data.Datasets.Conll;

/// <summary>Where the lines of a CoNLL file have their word and their tag. Both fields are found by their values.</summary>
/// <param name="SplitsAtTabs">Whether only tabs separate fields, so that a word may contain spaces.</param>
/// <param name="Fields">The usual number of fields.</param>
/// <param name="Word">The word's field.</param>
/// <param name="Tag">The tag's field.</param>
internal sealed partial record ConllLayout(bool SplitsAtTabs, int Fields, int Word, int Tag)
{
    /// <summary>The number of bytes from which a file is recognized.</summary>
    public const int DetectionBytes = 16_384;

    private const int UniversalFields = 10;
    private const int UniversalPartOfSpeech = 3;

    /// <summary>A file with more fields than this is not assumed to end with its tag.</summary>
    private const int MaxPlainFields = 4;

    private static readonly string[] Extensions =
    [
        ".conll",
        ".conllu",
        ".conllup",
        ".iob",
        ".iob2",
        ".iobes",
        ".bio",
        ".bioes",
        ".bmes",
    ];

    private static readonly string[] PhraseTypes = ["NP", "VP", "PP"];

    /// <summary>Whether the lines begin with the word's number, which CoNLL-U also gives to contractions (1-2) and empty nodes (1.1).</summary>
    public bool IsNumbered { get; private init; }

    /// <summary>Whether the tag is an attribute such as <c>NE=B-PER</c> in its field.</summary>
    public bool IsAttribute { get; private init; }

    /// <summary>The other fields that hold tags.</summary>
    public IReadOnlyList<int> OtherTags { get; private init; } = [];

    /// <summary>Recognizes a CoNLL file by its extension, or by sentences whose lines all have a tag or a word's number.</summary>
    public static bool IsConll(string name, ReadOnlySpan<byte> first)
    {
        var plain = name.EndsWith(".gz", StringComparison.OrdinalIgnoreCase) ? name[..^3] : name;
        if (
            Extensions.Any(extension =>
                plain.EndsWith(extension, StringComparison.OrdinalIgnoreCase)
            )
        )
            return true;

        // The last line may be cut off.
        List<string> lines =
        [
            .. Encoding
                .UTF8.GetString(first)
                .TrimStart('\uFEFF')
                .Split('\n')
                .SkipLast(1)
                .Select(line =>
                    line.StartsWith("-DOCSTART-", StringComparison.Ordinal) ? "" : line.Trim()
                ),
        ];
        if (
            !lines.Zip(lines.Skip(1)).Any(pair => pair is ("", not ""))
            || Find(lines) is not { } layout
        )
            return false;

        var tags = WordLines(lines).Select(line => layout.Read(line)?.Tag ?? "").ToList();
        return layout is { IsNumbered: true, Fields: UniversalFields, SplitsAtTabs: true }
                && lines.Exists(line => line.StartsWith('#'))
            || (tags.TrueForAll(TagScheme.LooksLikeTag) && tags.Exists(tag => tag is "O" or "o"));
    }

    /// <summary>Finds the layout of a file's first lines; null if they have no words with tags.</summary>
    public static ConllLayout? Find(IReadOnlyList<string> lines)
    {
        var words = WordLines(lines).ToList();
        var splitsAtTabs = HasTabbedFields(words);
        var rows = words.ConvertAll(line => Split(line, splitsAtTabs));

        // A word with a space adds fields, so the fewest win a tie.
        var count = rows.CountBy(row => row.Length)
            .OrderBy(size => size.Key)
            .DefaultIfEmpty()
            .MaxBy(size => size.Value)
            .Key;
        if (count < 2)
            return null;

        rows.RemoveAll(row => row.Length != count);
        List<string[]> fields =
        [
            .. Enumerable.Range(0, count).Select(field => rows.Select(row => row[field]).ToArray()),
        ];
        var isNumbered =
            count > 2
            && fields[0].All(WordNumber().IsMatch)
            && fields[0][0] is "0" or "1" or ['1', '-', ..];
        if (isNumbered && count == UniversalFields)
        {
            var hasEntities = fields[^1].Any(EntityAttribute().IsMatch);
            var tag =
                FindTags(fields) is [var first, ..] ? first
                : hasEntities ? count - 1
                : UniversalPartOfSpeech;
            return new(splitsAtTabs, count, Word: 1, tag)
            {
                IsNumbered = true,
                IsAttribute = hasEntities && tag == count - 1,
            };
        }

        var tags =
            FindTags(fields) is [_, ..] found ? found
            : count <= MaxPlainFields ? [count - 1]
            : [];
        var others = Enumerable
            .Range(0, count)
            .Skip(isNumbered ? 1 : 0)
            .Except(tags.Take(1))
            .ToList();
        return tags.Count == 0
            ? null
            : new(
                splitsAtTabs,
                count,
                others.FirstOrDefault(field => HoldsWords(fields[field]), others[0]),
                tags[0]
            )
            {
                IsNumbered = isNumbered,
                OtherTags = [.. tags.Skip(1)],
            };
    }

    /// <summary>Returns whether a line stands for other words, or for none.</summary>
    public bool IsPlaceholder(string line) =>
        IsNumbered
        && Split(line, SplitsAtTabs)[0] is var number
        && WordNumber().IsMatch(number)
        && !number.All(char.IsAsciiDigit);

    /// <summary>Returns a line's word and tag, or null if it has too few fields.</summary>
    public (string Word, string Tag)? Read(string line)
    {
        var fields = Split(line, SplitsAtTabs);
        if (SplitsAtTabs && fields.Length == 1)
            fields = Split(line, atTabs: false);

        // A line may leave out the fields between a leading word and a final tag.
        if (
            fields is [var word, .., var last]
            && fields.Length < Fields
            && (Word, Tag) == (0, Fields - 1)
            && TagScheme.LooksLikeTag(last)
        )
            return (word, last);

        // Without tabs, the surplus fields are the rest of a word that contains spaces.
        var surplus = SplitsAtTabs && line.Contains('\t') ? 0 : fields.Length - Fields;
        if (surplus < 0 || fields.Length <= Math.Max(Word, Tag))
            return null;

        var tag = fields[Tag > Word ? Tag + surplus : Tag];
        if (IsAttribute)
            tag = EntityAttribute().Match(tag) is { Success: true } attribute
                ? attribute.Groups["tag"].Value
                : TagScheme.Outside;
        return (string.Join(' ', fields, Word, surplus + 1), tag);
    }

    // A word may be '#' or a hashtag, but the other lines suffice to show the layout.
    private static IEnumerable<string> WordLines(IEnumerable<string> lines) =>
        lines.Where(line => line is [not '#', ..]);

    private static string[] Split(string line, bool atTabs) =>
        atTabs
            ? line.Split('\t', StringSplitOptions.TrimEntries)
            : line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    // If all lines have equally many spaces, these separate fields too.
    private static bool HasTabbedFields(List<string> lines) =>
        2 * lines.Count(line => line.Trim().Contains('\t')) > lines.Count
        && lines.Select(line => line.Trim().Count(' ')).Distinct().ToList() is not [> 0]
        && !lines.TrueForAll(line => line.Contains("\t\t", StringComparison.Ordinal));

    /// <summary>Lists the fields of tags. Entities come before phrases, and an outer layer of entities before the nested one.</summary>
    private static List<int> FindTags(List<string[]> fields) =>
        [
            .. Enumerable
                .Range(0, fields.Count)
                .Where(field =>
                    2 * fields[field].Count(TagScheme.LooksLikeTag) > fields[field].Length
                )
                .OrderBy(field =>
                    fields[field].Any(tag => tag.Length > 2 && PhraseTypes.Contains(tag[2..]))
                )
                .ThenBy(field => !fields[field].All(TagScheme.LooksLikeTag)),
        ];

    // Numbers and a document's ID may precede the word.
    private static bool HoldsWords(string[] values) =>
        !values.All(WordNumber().IsMatch)
        && 2 * values.Zip(values.Skip(1)).Count(pair => pair.First == pair.Second) < values.Length;

    [GeneratedRegex(@"^[0-9]+([-.][0-9]+)?\z", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex WordNumber();

    [GeneratedRegex(
        @"(^|\|)(NE|NER|ner|name)=(?<tag>O|[BIESLU]-[^|]+)(\||\z)",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex EntityAttribute();
}
