using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Data.Datasets.Conll;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Json;

/// <summary>Hugging Face's layout for token classification: a list of words, and a list with the tag of each.</summary>
internal sealed class TokenLists : ITaskLayout
{
    private static readonly string[] WordKeys = ["tokens", "words"];
    private static readonly string[] TagKeys =
    [
        "ner_tags",
        "tags",
        "labels",
        "ner",
        "bio_tags",
        "label",
        "upos",
        "pos_tags",
    ];

    private readonly TaggedWords _tags;
    private readonly IReadOnlyList<string> _tagNames;
    private bool _lacksNames;

    private TokenLists(
        string file,
        string words,
        string tags,
        IReadOnlyCollection<string> keys,
        IReadOnlyList<string> tagNames
    )
    {
        _tags = new(file);
        WordKey = words;
        TagKey = tags;
        _tagNames = tagNames;
        Text = keys.Contains(TaggedWords.Text) ? words : TaggedWords.Text;
        Spans = keys.Contains(TaggedWords.Spans) ? $"{tags}_spans" : TaggedWords.Spans;
    }

    public string WordKey { get; }

    public string TagKey { get; }

    /// <summary>The column with the joined words.</summary>
    public string Text { get; }

    /// <summary>The column with the spans.</summary>
    public string Spans { get; }

    public IEnumerable<string> Notes =>
        _lacksNames
            ?
            [
                $"warning: '{TagKey}' holds numbers, and the file does not name them, so it gives no spans; list the tags in the order of their numbers with --class-names O,B-PER,…",
            ]
            :
            [
                $"'{Text}' joins '{WordKey}' with spaces, and '{Spans}' has the spans that '{TagKey}' tags",
                .. _tags.Notes,
            ];

    /// <summary>Returns the layout if a record has such lists, and otherwise null.</summary>
    /// <param name="keys">All keys or columns.</param>
    /// <param name="isList">Whether a key holds a list.</param>
    /// <param name="namesOf">Returns the names of a key's numbered tags; empty if they are unknown.</param>
    public static TokenLists? Find(
        string file,
        IReadOnlyCollection<string> keys,
        Func<string, bool> isList,
        Func<string, IReadOnlyList<string>> namesOf
    ) =>
        (
            WordKeys.Intersect(keys).FirstOrDefault(isList),
            TagKeys.Intersect(keys).FirstOrDefault(isList)
        )
            is ({ } words, { } tags)
            ? new(file, words, tags, keys, namesOf(tags))
            : null;

    public static bool IsWordKey(string key) => WordKeys.Contains(key);

    public bool Derives(string column) => column == Text || (column == Spans && !_lacksNames);

    public void Inspect(JsonElement record, string place)
    {
        var words = ItemsOf(record, WordKey);
        var tags = ItemsOf(record, TagKey);
        if (
            words.Count != tags.Count
            || words.Exists(word => word.ValueKind is not JsonValueKind.String)
        )
            throw new InvalidInputException(
                $"{place}: expected strings in '{WordKey}' and one tag for each in '{TagKey}', got {words.Count} and {tags.Count} values."
            );

        _lacksNames |=
            _tagNames.Count == 0 && tags.Exists(tag => tag.ValueKind is JsonValueKind.Number);
        if (_lacksNames)
            return;

        _tags.Add(
            tags.Select(tag =>
                NameOf(tag)
                ?? throw new InvalidInputException(
                    Invariant(
                        $"{place}: expected a name or a number from 0 to {_tagNames.Count - 1} in '{TagKey}', got {tag.GetRawText()}."
                    )
                )
            )
        );
    }

    public JsonObject Flatten(JsonElement record)
    {
        var words = ItemsOf(record, WordKey).ConvertAll(word => word.GetString()!);
        var tags = ItemsOf(record, TagKey);
        var flat = JsonObject.Create(record)!;
        flat.Remove(WordKey);
        flat[Text] = string.Join(' ', words);
        if (_lacksNames)
            return flat;

        // Numbered tags stay a tensor, for models that compute their own loss.
        if (!tags.Exists(tag => tag.ValueKind is JsonValueKind.Number))
            flat.Remove(TagKey);
        flat[Spans] = JsonNode.Parse(
            _tags.Join([.. words.Zip(tags.Select(tag => NameOf(tag)!))]).Spans
        );
        return flat;
    }

    private static List<JsonElement> ItemsOf(JsonElement record, string key) =>
        record.TryGetProperty(key, out var list) && list.ValueKind is JsonValueKind.Array
            ? [.. list.EnumerateArray()]
            : [];

    private string? NameOf(JsonElement tag) =>
        tag.ValueKind switch
        {
            JsonValueKind.String => tag.GetString(),
            JsonValueKind.Number when tag.TryGetInt32(out var number) =>
                _tagNames.ElementAtOrDefault(number),
            _ => null,
        };
}
