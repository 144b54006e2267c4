using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Training.Architectures;
using static OrleansMl.Core.Graphs.GraphWriter;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>Writes the way from a text to the places of its words, as <see cref="TextTransform.Write"/> goes it. ONNX has no operator that parts or hashes texts; ONNX Runtime has.</summary>
internal sealed class TextExporter(GraphWriter graph)
{
    /// <summary>The domain of ONNX Runtime's own operators.</summary>
    public const string Domain = "com.microsoft";

    /// <summary>Writes the features of the graph input <paramref name="x"/>.</summary>
    public string Write(TextTransform text, string x)
    {
        // Its locale C knows the capitals of ASCII alone, and is on every machine.
        var lower = graph.Node(
            "StringNormalizer",
            [graph.Node("Reshape", [x, graph.Integers(-1)])],
            [
                Text("case_change_action", "LOWER"),
                Integer("is_case_sensitive", 1),
                Text("locale", "C"),
            ]
        );
        var words = Part(lower, TextTransform.Word);
        var hash = graph.Node(
            "Cast",
            [graph.Node("MurmurHash3", [words], [Integer("positive", 1)], domain: Domain)],
            [Integer("to", (long)TensorProto.Types.DataType.Int64)]
        );
        List<string> places = [Place(hash, hash, text.Width)];
        var row = hash;
        for (var more = 1; more < text.Ngrams; more++)
        {
            var next = Columns(hash, more, long.MaxValue);
            row = graph.Node(
                "Add",
                [
                    graph.Node("Mul", [Columns(row, 0, -1), graph.Integers(TextTransform.Factor)]),
                    next,
                ]
            );
            places.Add(Place(row, next, text.Width));
        }
        return Mark(
            places.Count == 1 ? places[0] : graph.Node("Concat", places, [Integer("axis", 1)]),
            text.Width
        );
    }

    /// <summary>The place of each hash. That of nothing is 0: what fills up shorter texts goes to a place of its own, which is cut off.</summary>
    private string Place(string hash, string last, int width) =>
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
        // What fills up shorter lists is no tag, and goes with unknown ones to a place that is cut off.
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

    /// <summary>The parts of N texts that match a pattern: N × the most of them.</summary>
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
