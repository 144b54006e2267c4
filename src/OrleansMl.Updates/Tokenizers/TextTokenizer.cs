using System.Buffers;
using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>Converts text to the token IDs that Hugging Face's <c>tokenizers</c> produces from the same <c>tokenizer.json</c>. Thread-safe.</summary>
public sealed class TextTokenizer
{
    /// <summary>The number of characters within which a text must either end or reach its token limit.</summary>
    public const int MaxCharacters = 1 << 18;

    // Words this close to the end of a prefix may be tokenized differently than in the complete text.
    private const int Margin = 1024;

    // Python's str.strip removes these separators as well as Unicode's white space.
    private static readonly SearchValues<char> Stripped = SearchValues.Create([
        .. Enumerable
            .Range(0, '\u3000' + 1)
            .Select(value => (char)value)
            .Where(value => char.IsWhiteSpace(value) || value is >= '\u001C' and <= '\u001F'),
    ]);

    private readonly Func<CodePoint[], CodePoint[]> _normalize;
    private readonly PreTokenizers.Splitter _split;
    private readonly AddedTokens _rawTokens;
    private readonly AddedTokens _normalizedTokens;
    private readonly SubwordModel _model;
    private readonly TokenTemplate _template;
    private readonly Lazy<PairTemplate> _pair;
    private readonly Dictionary<string, int> _added = new(StringComparer.Ordinal);
    private readonly string _prompt;
    private readonly bool _strip;

    private TextTokenizer(JsonElement file, string prompt, bool strip)
    {
        _prompt = prompt;
        _strip = strip;
        if (
            file.Optional("truncation")?.Optional("direction")?.GetString()
            is not (null or "Right")
                and var direction
        )
        {
            throw TokenizerJson.Unsupported("truncation direction", direction, "Right");
        }

        _normalize = Normalizers.Parse(file.Optional("normalizer"));
        _split = PreTokenizers.Parse(file.Optional("pre_tokenizer"));
        _template = new TokenTemplate(file.Optional("post_processor"));
        // A model of single texts must load whatever its template for pairs is.
        var postProcessor = file.Optional("post_processor")?.Clone();
        _pair = new(() => Read(() => new PairTemplate(postProcessor)));
        _model = SubwordModel.Parse(file.Required("model"));
        var added = file.Optional("added_tokens")?.EnumerateArray().ToList() ?? [];
        TokenizerDeadline.Start();
        _rawTokens = new AddedTokens(added.Where(token => !token.Flag("normalized")), text => text);
        _normalizedTokens = new AddedTokens(
            added.Where(token => token.Flag("normalized")),
            _normalize
        );
        added.ForEach(token => _added[token.Text("content")] = token.Required("id").GetInt32());
        PadId = file.Optional("padding")?.Optional("pad_id")?.GetInt32()
            ?? IdOf("<pad>")
            ?? IdOf("[PAD]")
            ?? 0;
    }

    /// <summary>The ID that pads shorter texts in a batch; 0 if the tokenizer has no padding token.</summary>
    public int PadId { get; }

    /// <summary><c>WordPiece</c>, <c>BPE</c> or <c>Unigram</c>.</summary>
    public string Algorithm => _model.Algorithm;

    /// <summary>The highest token ID plus one.</summary>
    public int VocabularySize =>
        _model.Vocabulary.Values.Concat(_added.Values).Append(-1).Max() + 1;

    /// <summary>The number of special tokens that are added to every text.</summary>
    public int SpecialTokenCount => _template.Prefix.Count + _template.Suffix.Count;

    /// <summary>The IDs of the special tokens before and after every text.</summary>
    public (IReadOnlyList<int> Prefix, IReadOnlyList<int> Suffix) Template =>
        (_template.Prefix, _template.Suffix);

    /// <summary>Reads the content of a <c>tokenizer.json</c> file. This is slow for large vocabularies, so keep the result.</summary>
    /// <exception cref="InvalidInputException">The file is malformed or has an unsupported component, which the message names.</exception>
    public static TextTokenizer Parse(string tokenizerJson) =>
        Parse(tokenizerJson, prompt: null, strip: false);

    /// <summary>Reads a <c>tokenizer.json</c> file, and adds the steps that Sentence Transformers applies before the tokenizer.</summary>
    /// <param name="tokenizerJson">The file's content.</param>
    /// <param name="prompt">The text to put before every text, if any. Its tokens have empty ranges.</param>
    /// <param name="strip">Whether white space is then removed from both ends.</param>
    /// <exception cref="InvalidInputException">The file is malformed or has an unsupported component, which the message names.</exception>
    public static TextTokenizer Parse(string tokenizerJson, string? prompt, bool strip) =>
        Read(() =>
        {
            using var file = JsonDocument.Parse(tokenizerJson);
            return new TextTokenizer(file.RootElement, prompt ?? "", strip);
        });

    private static T Read<T>(Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (Exception error)
            when (error
                    is JsonException
                        or FormatException
                        or InvalidOperationException
                        or ArgumentException
                        or IndexOutOfRangeException
                        or RegexMatchTimeoutException
            )
        {
            throw new InvalidInputException(
                $"tokenizer.json cannot be read: {error.Message}",
                error
            );
        }
    }

    /// <summary>Returns the ID of a token such as <c>[MASK]</c>, or null if the vocabulary lacks it.</summary>
    public int? IdOf(string token) =>
        _added.TryGetValue(token, out var id) || _model.Vocabulary.TryGetValue(token, out id)
            ? id
            : null;

    /// <summary>Returns the IDs of the tokens that <see cref="Tokenize"/> returns.</summary>
    public int[] Encode(string text, int maxTokens) =>
        Array.ConvertAll(Tokenize(text, maxTokens), token => token.Id);

    /// <summary>Returns at most <paramref name="maxTokens"/> tokens, including the special ones. The end of a longer text is dropped.</summary>
    /// <exception cref="InvalidInputException">The text exceeds <see cref="MaxCharacters"/> before it reaches the token limit.</exception>
    public TextToken[] Tokenize(string text, int maxTokens)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxTokens, SpecialTokenCount);
        return
        [
            .. _template.Prefix.Select(id => new TextToken(id, 0, 0, IsSpecial: true)),
            .. TokenizePlain(_prompt, text, maxTokens - SpecialTokenCount),
            .. _template.Suffix.Select(id => new TextToken(id, 0, 0, IsSpecial: true)),
        ];
    }

    /// <summary>Returns at most <paramref name="maxTokens"/> IDs of two joined texts, and their types. The longer text is truncated first, and only the first gets the prompt.</summary>
    /// <exception cref="InvalidInputException">The tokenizer has no template for pairs, or it does not fit the limit; or see <see cref="Tokenize"/>.</exception>
    public (int[] Ids, int[] TypeIds) EncodePair(string first, string second, int maxTokens)
    {
        var template = _pair.Value;
        var room = maxTokens - template.SpecialTokenCount;
        if (room < 2)
            throw new InvalidInputException(
                Invariant(
                    $"The limit of {maxTokens} tokens leaves no room for two texts and {template.SpecialTokenCount} special tokens."
                )
            );

        var left = IdsOf(_prompt, first, room);
        var right = IdsOf("", second, room);

        // Only the complete lengths show which text gets the odd token.
        if (room % 2 == 1 && left.Length == room && right.Length == room)
        {
            left = AllIdsOf(_prompt, first);
            right = AllIdsOf("", second);
        }

        var kept = PairTemplate.Truncate(left.Length, right.Length, room);
        return template.Join(left[..kept.First], right[..kept.Second]);

        int[] IdsOf(string prompt, string text, int limit) =>
            Array.ConvertAll(TokenizePlain(prompt, text, limit), token => token.Id);

        int[] AllIdsOf(string prompt, string text) =>
            IdsOf(
                prompt,
                text[..Math.Min(text.Length, Math.Max(0, MaxCharacters - prompt.Length))],
                int.MaxValue
            );
    }

    private TextToken[] TokenizePlain(string prompt, string text, int limit)
    {
        var (prepared, shift) = Prepare(prompt, text);
        TokenizerDeadline.Start();
        try
        {
            return
            [
                .. TokenizePrefix(prepared, limit)
                    .Take(limit)
                    .Select(token => new TextToken(
                        token.Id,
                        Math.Max(0, token.Start + shift),
                        Math.Max(0, token.End + shift)
                    )),
            ];
        }
        catch (RegexMatchTimeoutException error)
        {
            throw new InvalidInputException(
                Invariant(
                    $"The tokenizer's pattern '{error.Pattern}' timed out on a text of {text.Length:N0} characters."
                ),
                error
            );
        }
    }

    /// <summary>Returns the text to tokenize, and what to add to its positions to get those of the original.</summary>
    private (string Text, int Shift) Prepare(string prompt, string text)
    {
        text = prompt + text;
        if (!_strip)
        {
            return (text, -prompt.Length);
        }

        var start = text.AsSpan().IndexOfAnyExcept(Stripped);
        return start < 0
            ? ("", 0)
            : (
                text[start..(text.AsSpan().LastIndexOfAnyExcept(Stripped) + 1)],
                start - prompt.Length
            );
    }

    /// <summary>Tokenizes growing prefixes, so that the cost of an overlong text depends on the limit instead of its length.</summary>
    private List<TextToken> TokenizePrefix(string text, int limit)
    {
        for (var length = 4 * Margin; ; length *= 4)
        {
            var tokens = TokenizeWords(
                CodePoint.Decode(text.AsSpan(0, Math.Min(length, text.Length))),
                limit
            );
            var isLast = length >= MaxCharacters;
            if (
                length >= text.Length
                || limit == 0
                || (tokens.Count >= limit && (isLast || tokens[^1].End <= length - Margin))
            )
            {
                return tokens;
            }

            if (isLast)
            {
                throw new InvalidInputException(
                    Invariant(
                        $"A text of {text.Length:N0} characters has only {tokens.Count} tokens in its first {MaxCharacters:N0}, which is as far as the tokenizer reads. Shorten it."
                    )
                );
            }
        }
    }

    private List<TextToken> TokenizeWords(CodePoint[] text, int limit)
    {
        var tokens = new List<TextToken>();
        var segments = _rawTokens
            .Split(text)
            .SelectMany(segment =>
                segment.Id is null ? _normalizedTokens.Split(_normalize(segment.Text)) : [segment]
            );
        foreach (var (segment, added) in segments.TakeWhile(_ => tokens.Count < limit))
        {
            if (added is { } id)
            {
                tokens.Add(new TextToken(id, segment[0].Start, segment[^1].End));
                continue;
            }

            foreach (var word in _split(segment).TakeWhile(_ => tokens.Count < limit))
            {
                TokenizerDeadline.Check();
                _model.Append(word, tokens);
            }
        }

        return tokens;
    }
}
