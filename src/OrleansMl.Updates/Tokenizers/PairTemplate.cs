using System.Text.Json;
using OrleansMl.Contracts;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>How the post-processor of <c>tokenizer.json</c> joins two texts.</summary>
internal sealed class PairTemplate
{
    // These IDs stand for the texts among the special tokens.
    private const int First = -1;
    private const int Second = -2;

    private readonly List<(int Id, int Type)> _pieces;

    /// <exception cref="InvalidInputException">The post-processor does not describe pairs.</exception>
    public PairTemplate(JsonElement? component)
    {
        _pieces = TokenizerJson
            .Steps(component, "processors")
            .Where(step => step.Text("type") != "ByteLevel")
            .ToList() switch
        {
            [] => [(First, 0), (Second, 1)],
            [var step] => Parse(step),
            _ => [],
        };
        if (
            _pieces.Where(piece => piece.Id < 0).Select(piece => piece.Id).Order().ToList()
            is not [Second, First]
        )
            throw new InvalidInputException(
                "tokenizer.json cannot encode pairs: expected one post-processor whose template 'pair' contains each text once."
            );
    }

    public int SpecialTokenCount => _pieces.Count - 2;

    /// <summary>Returns the numbers of tokens that two texts keep. Each gets half the room, and what the other leaves; an odd token goes to the longer.</summary>
    public static (int First, int Second) Truncate(int first, int second, int room)
    {
        var shorter = Math.Min(Math.Min(first, second), room / 2);
        var longer = Math.Min(Math.Max(first, second), room - shorter);
        return first > second ? (longer, shorter) : (shorter, longer);
    }

    public (int[] Ids, int[] TypeIds) Join(int[] first, int[] second)
    {
        List<(int Id, int Type)> tokens = [];
        foreach (var (id, type) in _pieces)
        {
            int[] ids = id switch
            {
                First => first,
                Second => second,
                _ => [id],
            };
            tokens.AddRange(ids.Select(token => (token, type)));
        }

        return ([.. tokens.Select(token => token.Id)], [.. tokens.Select(token => token.Type)]);
    }

    private static List<(int Id, int Type)> Parse(JsonElement step)
    {
        if (step.Text("type") == "TemplateProcessing")
            return step.Optional("pair") is { } pair
                ? TokenizerJson.SpecialTokens(
                    pair.EnumerateArray().SelectMany(piece => Parse(step, piece))
                )
                : [];

        var start = step.Required("cls")[1].GetInt32();
        var end = step.Required("sep")[1].GetInt32();
        return step.Text("type") == "BertProcessing"
            ? [(start, 0), (First, 0), (end, 0), (Second, 1), (end, 1)]
            : [(start, 0), (First, 0), (end, 0), (end, 0), (Second, 0), (end, 0)];
    }

    private static IEnumerable<(int Id, int Type)> Parse(JsonElement step, JsonElement piece)
    {
        if (piece.Optional("Sequence") is { } text)
            return [(text.Text("id") == "A" ? First : Second, text.Required("type_id").GetInt32())];

        var token = piece.Required("SpecialToken");
        return step.Required("special_tokens")
            .Required(token.Text("id"))
            .Required("ids")
            .EnumerateArray()
            .Select(id => (id.GetInt32(), token.Required("type_id").GetInt32()));
    }
}
