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
        List<string> places = [ToBuckets(hash, hash, text.Width)];
        var row = hash;
        for (var more = 1; more < text.Ngrams; more++)
        {
            var next = Columns(hash, more, long.MaxValue);
            row = Extend(Columns(row, 0, -1), next);
            places.Add(ToBuckets(row, next, text.Width));
        }

        if (text.HasCharacterNgrams)
        {
            var characters = Characters(lower, x);
            foreach (var length in TextTransform.CharacterNgramLengths)
                places.Add(CharacterNgrams(characters, length, text.Width));
        }

        var buckets =
            places.Count == 1 ? places[0] : graph.Node("Concat", places, [Integer("axis", 1)]);
        return text.IsTfIdf ? Weigh(buckets, text) : Mark(buckets, text.Width);
    }

    /// <summary>The hashes of each text's leading characters, with 0 before, between and after the words.</summary>
    private string Characters(string lower, string x)
    {
        // If all texts are empty, the tokenizer returns no column, and the input itself is the first.
        var leading = Part(lower, $"(?s)^.{{1,{TextTransform.MaxCharacters}}}");
        var first = Columns(graph.Node("Concat", [leading, x], [Integer("axis", 1)]), 0, 1);
        var characters = graph.Node(
            "Tokenizer",
            [graph.Node("Reshape", [first, graph.Integers(-1)])],
            [
                Integer("mark", 0),
                Integer("mincharnum", 1),
                Text("pad_value", ""),
                TextList("separators", [""]),
            ],
            domain: Domain
        );

        int[] separators =
        [
            .. Enumerable.Range(0, 128).Where(code => !TextTransform.IsWordCharacter(code)),
        ];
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
                graph.Node("Mul", [Hash(characters), isInWord]),
                graph.Integers(0, 1, 0, TextTransform.CharacterNgramLengths[^1]),
            ]
        );
    }

    /// <summary>The bucket of the n-gram at each position. One that spans a word boundary counts as padding.</summary>
    private string CharacterNgrams(string characters, int length, int width)
    {
        string[] elements =
        [
            .. Enumerable.Range(0, length).Select(i => Columns(characters, i, i - length)),
        ];
        var isInWord = elements[1..^1]
            .Select(element => Cast(element, DataType.Bool))
            .Aggregate((left, right) => graph.Node("And", [left, right]));
        return ToBuckets(
            elements.Aggregate(graph.Integers(length), Extend),
            Cast(isInWord, DataType.Int64),
            width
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

        // Each term weighs at least 1, so the lower bound only affects texts without terms.
        var squares = graph.Node("ReduceSumSquare", [weights], [IntegerList("axes", 1)]);
        var length = graph.Node("Sqrt", [graph.Node("Max", [squares, one])]);
        var scale = graph.Node("Div", [graph.Double(TextTransform.Norm), length]);
        return Cast(graph.Node("Mul", [weights, scale]), DataType.Float);
    }

    private string Hash(string strings) =>
        Cast(
            graph.Node("MurmurHash3", [strings], [Integer("positive", 1)], domain: Domain),
            DataType.Int64
        );

    private string Extend(string ngram, string next) =>
        graph.Node("Add", [graph.Node("Mul", [ngram, graph.Integers(TextTransform.Factor)]), next]);

    private string Cast(string x, DataType type) =>
        graph.Node("Cast", [x], [Integer("to", (long)type)]);

    /// <summary>Maps hashes to buckets. Padding hashes to 0 and goes to an extra bucket that is dropped.</summary>
    private string ToBuckets(string hash, string last, int width) =>
        graph.Node(
            "Where",
            [
                graph.Node("Equal", [last, graph.Integers(0)]),
                graph.Integers(width),
                graph.Node("Mod", [hash, graph.Integers(width)]),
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
