using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Numbers;
using static OrleansMl.Core.Graphs.GraphWriter;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>Writes the preprocessing of raw features as ONNX operators, so that the served model takes raw features.</summary>
internal sealed class TransformExporter(GraphWriter graph)
{
    /// <summary>The domain of ONNX's classical-ML operators, of which only LabelEncoder is used.</summary>
    public const string MlDomain = "ai.onnx.ml";

    /// <summary>Writes the transform of the graph input <paramref name="x"/>.</summary>
    public string Write(InputTransform transform, string x) =>
        transform switch
        {
            ImageTransform image => Image(image, x),
            NumberTransform number => Numbers([number], x),
            DateTransform date => new DateExporter(graph).Write(date, x),
            CategoryTransform category => graph.Node(
                "Reshape",
                [CategoryIndex(category, x), graph.Integers(-1)]
            ),
            TextTransform text => new TextExporter(graph).Write(text, x),
            TagsTransform tags => new TextExporter(graph).Write(tags, x),
            BinaryTransform binary => Binaries([binary], x),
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
            [graph.Cast(x, DataType.Float)],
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
    /// Transforms columns of one datatype, N × columns. 64-bit values stay in double precision until they are scaled, because single
    /// precision would merge large values that differ by little.
    /// </summary>
    public string Numbers(IReadOnlyList<NumberTransform> columns, string x)
    {
        var isInteger = columns[0].Datatype == "INT64";
        var missing = isInteger
            ? graph.Node("Equal", [x, graph.Integers(long.MinValue)])
            : graph.Node("IsNaN", [x]);
        var scaled = columns[0].IsSingle
            ? Scaled(x, Floats(column => column.Shift), Floats(column => column.Scale))
            : graph.Cast(
                graph.Node("Div", [Shifted(), Doubles(column => column.Scale)]),
                DataType.Float
            );
        var filled = graph.Node(
            "Where",
            [missing, Floats(column => column.Apply(double.NaN)), scaled]
        );
        if (columns is [{ Ramps: { } ramps }])
            filled = Ramps(ramps, filled);
        return columns is [{ FlagsMissing: true }]
            ? graph.JoinColumns([filled, graph.Cast(missing, DataType.Float)])
            : filled;

        string Shifted()
        {
            if (!isInteger)
                return graph.Node("Sub", [x, Doubles(column => column.Shift)]);

            var shifts = graph.Integers([.. columns.Select(column => (long)column.Shift)]);
            return graph.Cast(graph.Node("Sub", [x, shifts]), DataType.Double);
        }

        string Floats(Func<NumberTransform, double> value) =>
            graph.Floats([columns.Count], [.. columns.Select(column => (float)value(column))]);

        string Doubles(Func<NumberTransform, double> value) =>
            graph.Doubles([columns.Count], [.. columns.Select(value)]);
    }

    /// <summary>Transforms columns of one datatype, N × columns.</summary>
    public string Binaries(IReadOnlyList<BinaryTransform> columns, string x)
    {
        if (!columns[0].AllowsMissing)
            return graph.Cast(x, DataType.Float);

        var fills = graph.Floats(
            [columns.Count],
            [.. columns.Select(column => column.Fill ? 1f : 0)]
        );
        return graph.Node("Where", [graph.Node("IsNaN", [x]), fills, x]);
    }

    /// <summary>Returns N × 1 indices; an unknown category has index 0.</summary>
    public string CategoryIndex(CategoryTransform category, string x)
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
        return graph.Node(
            "LabelEncoder",
            [x],
            [keys, positions, Integer("default_int64", 0)],
            domain: MlDomain
        );
    }

    private string Ramps(Ramps ramps, string x)
    {
        var starts = graph.Floats([ramps.Count], [.. ramps.Knots.SkipLast(1)]);
        var rising = Scaled(x, starts, graph.Floats([ramps.Count], ramps.Widths()));
        return graph.Node("Clip", [rising, graph.Floats([], 0), graph.Floats([], 1)]);
    }

    private string Scaled(string x, string shift, string scale) =>
        graph.Node("Div", [graph.Node("Sub", [x, shift]), scale]);
}
