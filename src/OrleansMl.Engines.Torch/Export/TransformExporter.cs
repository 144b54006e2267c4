using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Export.Ir;
using static OrleansMl.Engines.Torch.Export.GraphWriter;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>Writes the way from a raw feature to its encoder as ONNX operators, so that what serves gets raw features.</summary>
internal sealed class TransformExporter(GraphWriter graph)
{
    /// <summary>The domain of ONNX's classical-ML operators, of which only LabelEncoder is used.</summary>
    public const string MlDomain = "ai.onnx.ml";

    private static readonly AttributeProto ToFloat = Integer(
        "to",
        (long)TensorProto.Types.DataType.Float
    );

    private static readonly AttributeProto ToDouble = Integer(
        "to",
        (long)TensorProto.Types.DataType.Double
    );

    /// <summary>Writes the transform of the graph input <paramref name="x"/>.</summary>
    public string Write(InputTransform transform, string x) =>
        transform switch
        {
            ImageTransform image => Image(image, x),
            NumberTransform number => Number(number, x),
            DateTransform date => new DateExporter(graph).Write(date, x),
            CategoryTransform category => Category(category, x),
            TextTransform text => new TextExporter(graph).Write(text, x),
            TagsTransform tags => new TextExporter(graph).Write(tags, x),
            BinaryTransform { AllowsMissing: true } binary => graph.Node(
                "Where",
                [graph.Node("IsNaN", [x]), graph.Floats([], binary.Fill ? 1 : 0), x]
            ),
            BinaryTransform => graph.Node("Cast", [x], [ToFloat]),
            VectorTransform vector => Scaled(
                x,
                graph.Floats([1, vector.Length], [.. vector.Shift]),
                graph.Floats([1, vector.Length], [.. vector.Scale])
            ),
            _ => throw new NotSupportedException(
                $"{transform.GetType().Name} cannot be exported to ONNX."
            ),
        };

    private string Image(ImageTransform image, string x)
    {
        x = graph.Node(
            "Transpose",
            [graph.Node("Cast", [x], [ToFloat])],
            [IntegerList("perm", 0, 3, 1, 2)]
        );
        x = graph.Node("Div", [x, graph.Floats([], 255)]);
        long[] perChannel = [1, image.Channels, 1, 1];
        return Scaled(
            x,
            graph.Floats(perChannel, [.. image.Mean]),
            graph.Floats(perChannel, [.. image.Deviation])
        );
    }

    /// <summary>
    /// In double precision until the numbers are small, where callers send 64 bits: 32 would make large ones that differ by little equal.
    /// </summary>
    private string Number(NumberTransform number, string x)
    {
        if (number.IsSingle)
            return Filled(
                graph.Node("IsNaN", [x]),
                Scaled(
                    x,
                    graph.Floats([], (float)number.Shift),
                    graph.Floats([], (float)number.Scale)
                )
            );
        var isInteger = number.Datatype == "INT64";
        var missing = isInteger
            ? graph.Node("Equal", [x, graph.Integers(long.MinValue)])
            : graph.Node("IsNaN", [x]);
        var moved = isInteger ? graph.Node("Sub", [x, graph.Integers((long)number.Shift)]) : x;
        moved = isInteger
            ? graph.Node("Cast", [moved], [ToDouble])
            : graph.Node("Sub", [moved, graph.Double(number.Shift)]);
        var scaled = graph.Node("Div", [moved, graph.Double(number.Scale)]);
        return Filled(missing, graph.Node("Cast", [scaled], [ToFloat]));

        string Filled(string missing, string scaled) =>
            graph.Node("Where", [missing, graph.Floats([], number.Apply(double.NaN)), scaled]);
    }

    private string Category(CategoryTransform category, string x)
    {
        var keys = category.FromInteger
            ? IntegerList(
                "keys_int64s",
                category.Values.Select(v => v.Length == 0 ? long.MinValue : long.Parse(v))
            )
            : TextList("keys_strings", category.Values);
        var positions = IntegerList(
            "values_int64s",
            Enumerable.Range(1, category.Values.Count).Select(i => (long)i)
        );
        var index = graph.Node(
            "LabelEncoder",
            [x],
            [keys, positions, Integer("default_int64", 0)],
            domain: MlDomain
        );
        return graph.Node("Reshape", [index, graph.Integers(-1)]);
    }

    private string Scaled(string x, string shift, string scale) =>
        graph.Node("Div", [graph.Node("Sub", [x, shift]), scale]);
}
