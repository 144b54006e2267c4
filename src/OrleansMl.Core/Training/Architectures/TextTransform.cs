using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Serialization;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>
/// BYTES N×1 → N×Width: gives each of a text's terms a position, by a vocabulary or by hashing. Words are runs of letters, digits and non-ASCII characters, with ASCII
/// letters in lower case. A missing text has no terms.
/// </summary>
/// <param name="Width">The number of buckets, or of terms in the vocabulary.</param>
/// <param name="AllowsMissing">Whether callers may omit the text, because the dataset has rows without it.</param>
public sealed record TextTransform(int Width, bool AllowsMissing = false) : InputTransform
{
    /// <summary>The pattern of a word, in RE2 syntax.</summary>
    public const string Word = @"[0-9a-z\x{80}-\x{10FFFF}]+";

    /// <summary>The hash of an n-gram is multiplied by this before the hash of its next word or character is added.</summary>
    public const long Factor = 31;

    /// <summary>
    /// The Euclidean length of a TF-IDF vector: that of a binary bag of 16 words. The default penalties and learning rates are meant
    /// for standardized columns, and underfit vectors of length 1.
    /// </summary>
    public const double Norm = 4;

    private static readonly int[] HashedLengths = [3, 4];
    private static readonly int[] ListedLengths = [1, 2, 3, 4];

    private readonly long[]? _vocabulary;

    /// <summary>The most terms in the vocabulary; 0 if terms are hashed into buckets.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int MaxTerms { get; init; }

    /// <summary>The hashes of the known terms, in ascending order. Terms are hashed into buckets until the worker has read the training rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<long>? Vocabulary
    {
        get => _vocabulary;
        init => _vocabulary = value?.ToArray();
    }

    /// <summary>The mean number of known terms in a training text, which determines the size of the sparse rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int MeanTerms { get; init; }

    /// <summary>If the vocabulary is full, the fractions of the training texts that lose a term, and of the terms that are lost.</summary>
    [JsonIgnore]
    internal (double Texts, double Terms)? Omitted { get; init; }

    /// <summary>Whether the terms get positions of their own instead of buckets.</summary>
    [JsonIgnore]
    public bool HasVocabulary => MaxTerms > 0;

    /// <summary>Character n-grams come from this many leading characters. Those of a long text would fill every bucket.</summary>
    [JsonIgnore]
    public int MaxCharacters => HasVocabulary ? 2_048 : 256;

    /// <summary>The lengths of character n-grams. The start and the end of a word each count as a character.</summary>
    [JsonIgnore]
    public IReadOnlyList<int> CharacterNgramLengths =>
        HasVocabulary ? ListedLengths : HashedLengths;

    /// <summary>The most words per n-gram.</summary>
    public int Ngrams { get; init; } = 1;

    /// <summary>Whether the character n-grams within words are terms too.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasCharacterNgrams { get; init; }

    /// <summary>Whether a bucket with terms holds (1 + ln count) × IDF, scaled to <see cref="Norm"/>. Otherwise it holds 1.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsTfIdf { get; init; }

    /// <summary>The inverse document frequency of each bucket, at least 1. Null, which counts as all 1, until the worker has read the training rows.</summary>
    public IReadOnlyList<float>? Idf { get; init; }

    /// <summary>Returns whether a character, or a byte of UTF-8, belongs to a word of a lower-case text.</summary>
    public static bool IsWordCharacter(int code) =>
        code is >= '0' and <= '9' or >= 'a' and <= 'z' or >= 0x80;

    /// <summary>Returns whether a character separates character n-grams. A vocabulary has room for punctuation, such as that of emoticons and prices.</summary>
    public bool IsBoundary(int code) => HasVocabulary ? code <= ' ' : !IsWordCharacter(code);

    /// <summary>Returns whether another transform has the same settings, whatever rows the two were fitted to.</summary>
    public bool HasSameFeatures(TextTransform other) => Settings() == other.Settings();

    /// <summary>Writes a text's <see cref="Width"/> features.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Write(string? text, Span<float> destination)
    {
        var buckets = Count(text, destination);
        if (!IsTfIdf)
        {
            foreach (var bucket in buckets)
                destination[bucket] = 1;
            return;
        }

        var squares = 0.0;
        foreach (var bucket in buckets)
        {
            var weight = Weigh(bucket, destination[bucket]);
            squares += weight * weight;
        }

        var scale = Norm / Math.Sqrt(squares);
        foreach (var bucket in buckets)
            destination[bucket] = (float)(Weigh(bucket, destination[bucket]) * scale);
    }

    /// <summary>Adds the hashes of a text's terms to two lists, which may be the same.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    internal void AddTerms(string? text, List<long> words, List<long> characters)
    {
        var bytes = Encoding.UTF8.GetBytes(ValueText.Normalize(text ?? ""));
        foreach (ref var code in bytes.AsSpan())
        {
            if (char.IsAsciiLetterUpper((char)code))
                code += 'a' - 'A';
        }

        AddWordNgrams(bytes, words);
        if (HasCharacterNgrams)
            AddCharacterNgrams(bytes, characters);
    }

    /// <summary>Writes the number of a text's terms at each position, and returns the positions that have any.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public ReadOnlySpan<int> Count(string? text, Span<float> counts)
    {
        List<long> terms = [];
        AddTerms(text, terms, terms);

        counts.Clear();
        var buckets = new int[Math.Min(terms.Count, Width)];
        var filled = 0;
        foreach (var term in terms)
        {
            var bucket = _vocabulary is null
                ? (int)(term % Width)
                : Array.BinarySearch(_vocabulary, term);
            if (bucket >= 0 && counts[bucket]++ == 0)
                buckets[filled++] = bucket;
        }
        return buckets.AsSpan(0, filled);
    }

    private TextTransform Settings() =>
        this with
        {
            Width = HasVocabulary ? MaxTerms : Width,
            AllowsMissing = false,
            Idf = null,
            Vocabulary = null,
            MeanTerms = 0,
            Omitted = null,
        };

    private double Weigh(int bucket, float count) => (1 + Math.Log(count)) * (Idf?[bucket] ?? 1);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddWordNgrams(ReadOnlySpan<byte> text, List<long> terms)
    {
        List<long> words = [];
        for (int start = 0, i = 0; i <= text.Length; i++)
        {
            if (i < text.Length && IsWordCharacter(text[i]))
                continue;
            if (i > start)
                words.Add(Murmur3.Hash(text[start..i]));
            start = i + 1;
        }

        for (var first = 0; first < words.Count; first++)
        {
            // The graph treats a hash of 0 as the end of the text.
            var hash = 0L;
            for (var i = first; i < Math.Min(first + Ngrams, words.Count) && words[i] != 0; i++)
            {
                hash = (hash * Factor) + words[i];
                terms.Add(hash);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddCharacterNgrams(ReadOnlySpan<byte> text, List<long> terms)
    {
        // The hash 0 marks a word boundary, which may only be the first or last element of an n-gram.
        Span<long> characters = stackalloc long[MaxCharacters + 2];
        var count = 0;
        while (count < MaxCharacters && !text.IsEmpty)
        {
            Rune.DecodeFromUtf8(text, out _, out var size);
            characters[++count] = IsBoundary(text[0]) ? 0 : Murmur3.Hash(text[..size]);
            text = text[size..];
        }

        foreach (var length in CharacterNgramLengths)
        {
            for (var first = 0; first + length <= count + 2; first++)
            {
                var ngram = characters.Slice(first, length);
                if (length > 2 ? ngram[1..^1].Contains(0) : !ngram.ContainsAnyExcept(0))
                    continue;

                long hash = length;
                foreach (var character in ngram)
                    hash = (hash * Factor) + character;
                terms.Add(hash);
            }
        }
    }
}
