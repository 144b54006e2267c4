using System.Text;
using System.Text.Json;
using Microsoft.ML.Tokenizers;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>The <c>model</c> of <c>tokenizer.json</c>, which splits a word into tokens.</summary>
internal abstract class SubwordModel
{
    private readonly bool _byteFallback;

    protected SubwordModel(JsonElement model)
    {
        _byteFallback = model.Flag("byte_fallback");
        var vocabulary = model.Required("vocab");
        var entries =
            vocabulary.ValueKind == JsonValueKind.Array
                ? vocabulary.EnumerateArray().Select((entry, id) => (entry[0].GetString()!, id))
                : vocabulary
                    .EnumerateObject()
                    .Select(entry => (entry.Name, entry.Value.GetInt32()));
        foreach (var (token, id) in entries)
        {
            Vocabulary[token] = id;
        }
    }

    public Dictionary<string, int> Vocabulary { get; } = new(StringComparer.Ordinal);

    public abstract string Algorithm { get; }

    public static SubwordModel Parse(JsonElement model)
    {
        // Files from early versions of the format have no type.
        var type = model.Optional("type")?.GetString()
            ?? (
                model.Optional("merges") is not null ? "BPE"
                : model.Optional("max_input_chars_per_word") is not null ? "WordPiece"
                : model.Required("vocab").ValueKind == JsonValueKind.Array ? "Unigram"
                : "WordLevel"
            );
        return type switch
        {
            "WordPiece" => new WordPieceModel(model),
            "BPE" => new BpeModel(model),
            "Unigram" => new UnigramModel(model),
            _ => throw TokenizerJson.Unsupported("model", type, "BPE, Unigram, WordPiece"),
        };
    }

    /// <summary>Appends the tokens of a non-empty word.</summary>
    public abstract void Append(CodePoint[] word, List<TextToken> tokens);

    protected static TextToken TokenOf(int id, ReadOnlySpan<CodePoint> text) =>
        new(id, text[0].Start, text[^1].End);

    /// <summary>Encodes a word with a library tokenizer and maps its UTF-16 offsets back to the original text.</summary>
    protected void AppendEncoded(
        Tokenizer tokenizer,
        ReadOnlySpan<CodePoint> word,
        List<TextToken> tokens
    )
    {
        var end = 0;
        var units = 0;
        foreach (
            var token in tokenizer.EncodeToTokens(
                CodePoint.Join(word),
                out _,
                considerPreTokenization: false,
                considerNormalization: false
            )
        )
        {
            var start = Math.Min(end, word.Length - 1);
            while (end == start || (end < word.Length && units < token.Offset.End.Value))
            {
                units += word[end++].Rune.Utf16SequenceLength;
            }

            tokens.Add(TokenOf(Vocabulary[token.Value], word[start..end]));
        }
    }

    /// <summary>Appends one token per UTF-8 byte of unknown text, if the model has byte fallback.</summary>
    protected bool TryAppendBytes(ReadOnlySpan<CodePoint> text, List<TextToken> tokens)
    {
        if (!_byteFallback)
        {
            return false;
        }

        var ids = Array.ConvertAll(Encoding.UTF8.GetBytes(CodePoint.Join(text)), value =>
            Vocabulary.GetValueOrDefault($"<0x{value:X2}>", -1)
        );
        if (ids.Contains(-1))
        {
            return false;
        }

        foreach (var id in ids)
        {
            tokens.Add(TokenOf(id, text));
        }

        return true;
    }
}
