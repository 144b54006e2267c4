using System.Text.Json;
using Microsoft.ML.Tokenizers;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>Byte-pair encoding, as in GPT-2, RoBERTa and Llama.</summary>
internal sealed class BpeModel : SubwordModel
{
    private readonly BpeTokenizer _tokenizer;
    private readonly bool _ignoreMerges;
    private readonly bool _byteFallback;

    public BpeModel(JsonElement model)
        : base(model)
    {
        if (model.Optional("dropout")?.GetDouble() > 0)
        {
            throw TokenizerJson.Unsupported("BPE option", "dropout", "deterministic BPE");
        }

        _ignoreMerges = model.Flag("ignore_merges");
        _byteFallback = model.Flag("byte_fallback");
        var options = new BpeOptions(Vocabulary)
        {
            Merges = model
                .Required("merges")
                .EnumerateArray()
                .Select(merge =>
                    merge.ValueKind == JsonValueKind.Array
                        ? $"{merge[0]} {merge[1]}"
                        : merge.GetString()!
                ),
            UnknownToken = NonEmpty("unk_token"),
            FuseUnknownTokens = model.Flag("fuse_unk"),
            ContinuingSubwordPrefix = NonEmpty("continuing_subword_prefix"),
            EndOfWordSuffix = NonEmpty("end_of_word_suffix"),
        };
        if (
            _byteFallback
            && (options.ContinuingSubwordPrefix ?? options.EndOfWordSuffix) is { } affix
        )
        {
            throw TokenizerJson.Unsupported(
                "subword affix",
                affix,
                "byte_fallback without a prefix or suffix"
            );
        }

        _tokenizer = BpeTokenizer.Create(options);

        string? NonEmpty(string key) =>
            model.Optional(key)?.GetString() is { Length: > 0 } value ? value : null;
    }

    public override string Algorithm => "BPE";

    public override void Append(CodePoint[] word, List<TextToken> tokens)
    {
        if (_ignoreMerges && Vocabulary.TryGetValue(CodePoint.Join(word), out var id))
        {
            tokens.Add(TokenOf(id, word));
            return;
        }

        // The library's BPE lacks byte fallback. Byte tokens never merge, so the text between them can be encoded separately.
        var start = 0;
        var bytes = new List<TextToken>();
        for (var i = 0; _byteFallback && i < word.Length; i++)
        {
            if (
                !Vocabulary.ContainsKey(word[i].Rune.ToString())
                && TryAppendBytes(word.AsSpan(i, 1), bytes)
            )
            {
                AppendEncoded(_tokenizer, word.AsSpan(start..i), tokens);
                tokens.AddRange(bytes);
                bytes.Clear();
                start = i + 1;
            }
        }

        AppendEncoded(_tokenizer, word.AsSpan(start), tokens);
    }
}
