using System.Text;
using System.Text.Json;
using Microsoft.ML.Tokenizers;
using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>WordPiece, as in BERT.</summary>
internal sealed class WordPieceModel : SubwordModel
{
    // The time to split a word grows with the cube of its length.
    private const int MaxSplitLength = 1_000;

    private readonly WordPieceTokenizer _tokenizer;
    private readonly int _maxLength;
    private readonly int _unknown;

    public WordPieceModel(JsonElement model)
        : base(model)
    {
        var unknown = model.Text("unk_token");
        _unknown = Vocabulary.TryGetValue(unknown, out var id)
            ? id
            : throw new FormatException($"The vocabulary lacks the unknown token '{unknown}'.");
        _maxLength = model.Optional("max_input_chars_per_word")?.GetInt32() ?? 100;
        var lines = Vocabulary.Keys.Where(token => !token.AsSpan().ContainsAny('\r', '\n'));
        using var file = new MemoryStream(Encoding.UTF8.GetBytes(string.Join('\n', lines)));
        var options = new WordPieceOptions
        {
            UnknownToken = unknown,
            ContinuingSubwordPrefix = model.Optional("continuing_subword_prefix")?.GetString()
                ?? "##",
            // The library counts UTF-16 units, so Append applies the limit in code points.
            MaxInputCharsPerWord = 2 * Math.Min(_maxLength, TextTokenizer.MaxCharacters),
        };
        _tokenizer = WordPieceTokenizer.Create(file, options);
    }

    public override string Algorithm => "WordPiece";

    public override void Append(CodePoint[] word, List<TextToken> tokens)
    {
        if (word.Length > _maxLength)
        {
            tokens.Add(TokenOf(_unknown, word));
        }
        else if (word.Length > MaxSplitLength)
        {
            throw new InvalidInputException(
                Invariant(
                    $"Expected words of at most {MaxSplitLength:N0} characters, got one of {word.Length:N0}. To read it as unknown, lower max_input_chars_per_word in tokenizer.json."
                )
            );
        }
        else
        {
            AppendEncoded(_tokenizer, word, tokens);
        }
    }
}
