using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using static OrleansMl.Core.Graphs.GraphWriter;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>
/// Exports the tokenization and feature hashing of <see cref="TextTransform.Write"/>. Uses ONNX Runtime's operators, since standard ONNX has
/// none for these.
/// </summary>
internal sealed class TextExporter(GraphWriter graph)
{
    /// <summary>The domain of ONNX Runtime's own operators.</summary>
    public const string Domain = "com.microsoft";

    /// <summary>The longest piece of a text that one pattern matches. RE2 runs out of memory on much longer repetitions.</summary>
    private const int PieceCharacters = 256;

    /// <summary>Writes the features of the graph input <paramref name="x"/>.</summary>
    public string Write(TextTransform text, string x)
    {
        // The C locale lowercases only ASCII but exists on every machine.
        var lower = graph.Node(
            "StringNormalizer",
            [graph.Node("Reshape", [x, graph.Integers(-1)])],
            [
                Text("case_change_action", "LOWER"),
                Integer("is_case_sensitive", 1),
                Text("locale", "C"),
            ]
        );
        var hash = Hash(Part(lower, TextTransform.Word));
        List<string> places = [Term(hash, hash, text)];
        var row = hash;
        for (var more = 1; more < text.Ngrams; more++)
        {
            var next = Columns(hash, more, long.MaxValue);
            row = Extend(Columns(row, 0, -1), next);
            places.Add(Term(row, next, text));
        }

        if (text.HasCharacterNgrams)
        {
            var characters = Characters(lower, x, text);
            foreach (var length in text.CharacterNgramLengths)
                places.Add(CharacterNgrams(characters, length, text));
        }

        var buckets =
            places.Count == 1 ? places[0] : graph.Node("Concat", places, [Integer("axis", 1)]);
        if (text.Vocabulary is { } vocabulary)
            return WeighSparsely(LookUp(buckets, vocabulary), text);
        return text.IsTfIdf ? Weigh(buckets, text) : Mark(buckets, text.Width);
    }

    /// <summary>The hashes of each text's leading characters, with 0 before, between and after the words.</summary>
    private string Characters(string lower, string x, TextTransform text)
    {
        var characters = graph.Node(
            "Tokenizer",
            [Leading(lower, x, text.MaxCharacters)],
            [
                Integer("mark", 0),
                Integer("mincharnum", 1),
                Text("pad_value", ""),
                TextList("separators", [""]),
            ],
            domain: Domain
        );

        int[] separators = [.. Enumerable.Range(0, 128).Where(text.IsBoundary)];
        var isInWord = graph.Node(
            "LabelEncoder",
            [characters],
            [
                TextList("keys_strings", separators.Select(char.ConvertFromUtf32)),
                IntegerList("values_int64s", new long[separators.Length]),
                Integer("default_int64", 1),
            ],
            domain: TransformExporter.MlDomain
        );
        return graph.Node(
            "Pad",
            [
                graph.Node("Flatten", [graph.Node("Mul", [Hash(characters), isInWord])]),
                graph.Integers(0, 1, 0, text.CharacterNgramLengths[^1]),
            ]
        );
    }

    /// <summary>N × pieces: each text's first <paramref name="count"/> characters, a multiple of <see cref="PieceCharacters"/>.</summary>
    private string Leading(string lower, string x, int count)
    {
        var pieces = Part(
            lower,
            $"(?s){(count == PieceCharacters ? "^" : "")}.{{1,{PieceCharacters}}}"
        );

        // If all texts are empty, the tokenizer returns no column, and the input itself is the first.
        var first = Columns(graph.Node("Concat", [pieces, x], [Integer("axis", 1)]), 0, 1);
        return graph.Node(
            "Concat",
            [first, Columns(pieces, 1, count / PieceCharacters)],
            [Integer("axis", 1)]
        );
    }

    /// <summary>The term of the n-gram at each position. One that spans a word boundary counts as padding.</summary>
    private string CharacterNgrams(string characters, int length, TextTransform text)
    {
        string[] elements =
        [
            .. Enumerable.Range(0, length).Select(i => Columns(characters, i, i - length)),
        ];
        var isInWord = (length > 2 ? elements[1..^1] : elements)
            .Select(element => Cast(element, DataType.Bool))
            .Aggregate((left, right) => graph.Node(length > 2 ? "And" : "Or", [left, right]));
        return Term(
            elements.Aggregate(graph.Integers(length), Extend),
            Cast(isInWord, DataType.Int64),
            text
        );
    }

    /// <summary>Computes TF-IDF in double precision, as training does, so that both are on the same side of a tree's thresholds.</summary>
    private string Weigh(string buckets, TextTransform text)
    {
        var counts = Cast(
            Columns(graph.MultiHot(buckets, text.Width + 1, countsRepeats: true), 0, text.Width),
            DataType.Double
        );
        var one = graph.Double(1);
        var weights = graph.Node(
            "Add",
            [
                graph.Node("Min", [counts, one]),
                graph.Node("Log", [graph.Node("Max", [counts, one])]),
            ]
        );
        if (text.Idf is { } idf)
            weights = graph.Node(
                "Mul",
                [weights, Cast(graph.Floats([text.Width], [.. idf]), DataType.Double)]
            );

        return Normalize(
            weights,
            graph.Node("ReduceSumSquare", [weights], [IntegerList("axes", 1)])
        );
    }

    /// <summary>Computes the same as <see cref="Weigh"/> for each term of a text, instead of for each term of the much larger vocabulary.</summary>
    private string WeighSparsely(string places, TextTransform text)
    {
        var counts = graph.MultiHot(places, text.Width + 1, countsRepeats: true);
        var repeats = Cast(
            graph.Node("GatherElements", [counts, places], [Integer("axis", 1)]),
            DataType.Double
        );

        // Padding and unknown terms weigh nothing.
        var idf = graph.Node("Gather", [graph.Floats([text.Width + 1], [.. text.Idf!, 0]), places]);
        var one = graph.Double(1);
        var weights = graph.Node(
            "Mul",
            [graph.Node("Add", [one, graph.Node("Log", [repeats])]), Cast(idf, DataType.Double)]
        );
        var shares = graph.Node("Div", [graph.Node("Mul", [weights, weights]), repeats]);
        var values = Normalize(weights, graph.Node("ReduceSum", [shares, graph.Integers(1)]));

        // Every non-zero count is overwritten, and the repeats of a term write the same value.
        return Columns(
            graph.Node("ScatterElements", [counts, places, values], [Integer("axis", 1)]),
            0,
            text.Width
        );
    }

    private string Normalize(string weights, string squares)
    {
        // Each term weighs at least 1, so the lower bound only affects texts without terms.
        var length = graph.Node("Sqrt", [graph.Node("Max", [squares, graph.Double(1)])]);
        var scale = graph.Node("Div", [graph.Double(TextTransform.Norm), length]);
        return Cast(graph.Node("Mul", [weights, scale]), DataType.Float);
    }

    /// <summary>Maps hashes to their positions in a vocabulary. All others go to an extra position that is dropped.</summary>
    private string LookUp(string hashes, IReadOnlyList<long> vocabulary) =>
        graph.Node(
            "LabelEncoder",
            [hashes],
            [
                IntegerList("keys_int64s", vocabulary),
                IntegerList(
                    "values_int64s",
                    Enumerable.Range(0, vocabulary.Count).Select(i => (long)i)
                ),
                Integer("default_int64", vocabulary.Count),
            ],
            domain: TransformExporter.MlDomain
        );

    private string Hash(string strings) =>
        Cast(
            graph.Node("MurmurHash3", [strings], [Integer("positive", 1)], domain: Domain),
            DataType.Int64
        );

    private string Extend(string ngram, string next) =>
        graph.Node("Add", [graph.Node("Mul", [ngram, graph.Integers(TextTransform.Factor)]), next]);

    private string Cast(string x, DataType type) =>
        graph.Node("Cast", [x], [Integer("to", (long)type)]);

    /// <summary>
    /// Maps hashes to buckets, or keeps them for a vocabulary. Padding, where <paramref name="last"/> is 0, goes to an extra bucket that is
    /// dropped, or gets a hash that no term has.
    /// </summary>
    private string Term(string hash, string last, TextTransform text) =>
        graph.Node(
            "Where",
            [
                graph.Node("Equal", [last, graph.Integers(0)]),
                graph.Integers(text.Vocabulary is null ? text.Width : -1),
                text.Vocabulary is null
                    ? graph.Node("Mod", [hash, graph.Integers(text.Width)])
                    : hash,
            ]
        );

    private string Columns(string x, long start, long end) =>
        graph.Node("Slice", [x, graph.Integers(start), graph.Integers(end), graph.Integers(1)]);

    /// <summary>Writes the features of the graph input <paramref name="x"/>, whose texts list tags.</summary>
    public string Write(TagsTransform tags, string x)
    {
        var found = Part(
            graph.Node("Reshape", [x, graph.Integers(-1)]),
            TagTexts.Pattern(tags.Separator)
        );
        // Padding and unknown tags go to an extra index that is dropped.
        var places = graph.Node(
            "LabelEncoder",
            [found],
            [
                TextList("keys_strings", tags.Values),
                IntegerList(
                    "values_int64s",
                    Enumerable.Range(0, tags.Values.Count).Select(i => (long)i)
                ),
                Integer("default_int64", tags.Values.Count),
            ],
            domain: TransformExporter.MlDomain
        );
        return Mark(places, tags.Values.Count);
    }

    /// <summary>Tokenizes N strings by a pattern, padded to the longest result.</summary>
    private string Part(string texts, string pattern) =>
        graph.Node(
            "Tokenizer",
            [texts],
            [
                Integer("mark", 0),
                Integer("mincharnum", 1),
                Text("pad_value", ""),
                Text("tokenexp", pattern),
            ],
            domain: Domain
        );

    /// <summary>N × width: 1 at each position that a row lists, else 0. The position <paramref name="width"/> is padding, and is cut off.</summary>
    private string Mark(string places, int width) =>
        Columns(graph.MultiHot(places, width + 1), 0, width);
}
