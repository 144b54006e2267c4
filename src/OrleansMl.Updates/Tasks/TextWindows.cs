using System.Text;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Updates.Tasks;

/// <summary>
/// Divides a text into windows that fit a token classifier, and joins their scores into spans. Neighboring windows overlap by a quarter,
/// and each decides its half of the overlap, so that every word has context on both sides. Not thread-safe.
/// </summary>
public sealed class TextWindows
{
    private const int ScoreDigits = 4;

    private readonly Rune[] _text;
    private readonly TextToken[] _tokens;
    private readonly (int Tag, double Probability)[] _best;
    private readonly int _prefix;
    private readonly int _overlap;
    private readonly int _stride;

    /// <summary>Tokenizes a whole text.</summary>
    /// <param name="text">The text.</param>
    /// <param name="tokenizer">The model's tokenizer.</param>
    /// <param name="maxTokens">The most tokens of a window, including special ones.</param>
    /// <exception cref="Contracts.InvalidInputException">The text exceeds <see cref="TextTokenizer.MaxCharacters"/>.</exception>
    public TextWindows(string text, TextTokenizer tokenizer, int maxTokens)
    {
        ArgumentNullException.ThrowIfNull(text);
        ArgumentNullException.ThrowIfNull(tokenizer);

        _text = [.. text.EnumerateRunes()];
        _tokens = Array.FindAll(tokenizer.Tokenize(text, int.MaxValue), token => !token.IsSpecial);
        _best = new (int, double)[_tokens.Length];

        var (prefix, suffix) = tokenizer.Template;
        var size = Math.Max(1, maxTokens - tokenizer.SpecialTokenCount);
        _prefix = prefix.Count;
        _overlap = size / 4;
        _stride = size - _overlap;

        List<int[]> windows = [];
        for (var start = 0; start == 0 || start + _overlap < _tokens.Length; start += _stride)
            windows.Add([
                .. prefix,
                .. _tokens.Skip(start).Take(size).Select(token => token.Id),
                .. suffix,
            ]);
        Windows = windows;
    }

    /// <summary>The token IDs of each window, with special tokens.</summary>
    public IReadOnlyList<int[]> Windows { get; }

    /// <summary>Records a window's result.</summary>
    /// <param name="window">The window's index.</param>
    /// <param name="logits">Its tokens × tags, which padding may follow.</param>
    /// <param name="tags">The number of tags.</param>
    public void Add(int window, ReadOnlySpan<float> logits, int tags)
    {
        var start = window * _stride;
        var first = window == 0 ? 0 : start + (_overlap / 2);
        var end = window == Windows.Count - 1 ? _tokens.Length : start + _stride + (_overlap / 2);
        for (var token = first; token < end; token++)
            _best[token] = Choose(logits.Slice((_prefix + token - start) * tags, tags));
    }

    /// <summary>Returns the entities, once all windows were added.</summary>
    public IEnumerable<TextSpan> Decode(TagScheme scheme) => Decode(scheme, joinsCompounds: false);

    /// <summary>Returns the entities, with words as <see cref="Contracts.Federated.TokenEncoding.JoinsCompounds"/> defines them.</summary>
    public IEnumerable<TextSpan> Decode(TagScheme scheme, bool joinsCompounds)
    {
        ArgumentNullException.ThrowIfNull(scheme);

        var words = TextWord.Of(_text, _tokens, joinsCompounds);
        return scheme
            .Decode(words.ConvertAll(word => _best[word.Token].Tag))
            .Select(entity =>
            {
                var own = words[entity.First..(entity.Last + 1)];
                return new TextSpan(own[0].Start, own[^1].End, entity.Type)
                {
                    Text = string.Concat(_text[own[0].Start..own[^1].End]),
                    Score = Math.Round(
                        own.Average(word => _best[word.Token].Probability),
                        ScoreDigits
                    ),
                };
            });
    }

    private static (int Tag, double Probability) Choose(ReadOnlySpan<float> logits)
    {
        var best = 0;
        var sum = 0.0;
        for (var tag = 1; tag < logits.Length; tag++)
            best = logits[tag] > logits[best] ? tag : best;
        foreach (var logit in logits)
            sum += Math.Exp(logit - logits[best]);

        return double.IsFinite(sum)
            ? (best, 1 / sum)
            : throw new Contracts.InvalidInputException(
                "the model returned NaN or infinity for a token's scores."
            );
    }
}
