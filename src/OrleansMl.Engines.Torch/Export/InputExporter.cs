using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using static OrleansMl.Core.Graphs.GraphWriter;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>
/// Writes a model's inputs as one matrix of features, N × width, in the order of the plan. Columns of one kind share their operators,
/// because an operator takes far longer to start than to process one value.
/// </summary>
internal sealed class InputExporter(GraphWriter graph)
{
    private readonly TransformExporter _transforms = new(graph);

    private enum Kind
    {
        /// <summary>An input with operators of its own.</summary>
        Separate,
        Number,
        Binary,
        CategoryIndex,
        OneHot,
    }

    /// <summary>Writes the features of trees, in double precision. A category is its index, followed by its target means.</summary>
    public string WriteForTrees(IReadOnlyList<InputPlan> inputs) =>
        Write(
            inputs,
            input =>
                input.Transform is CategoryTransform { MeansPerValue: 0 }
                    ? Kind.CategoryIndex
                    : KindOf(input.Transform),
            input =>
                input.Transform is CategoryTransform category
                    ? WithTargetMeans(category, input.Name)
                    : graph.Node(
                        "Reshape",
                        [_transforms.Write(input.Transform, input.Name), graph.Integers(0, -1)]
                    ),
            features => graph.Cast(features, DataType.Double)
        );

    /// <summary>Writes the features of a network.</summary>
    /// <param name="inputs">The plan's inputs.</param>
    /// <param name="encode">Writes the encoder of one input, given its transformed values.</param>
    public string WriteForNetwork(
        IReadOnlyList<InputPlan> inputs,
        Func<InputPlan, string, string> encode
    ) =>
        Write(
            inputs,
            input =>
                input.Encoder switch
                {
                    [] => KindOf(input.Transform),
                    [OneHotLayer] => Kind.OneHot,
                    _ => Kind.Separate,
                },
            input => encode(input, _transforms.Write(input.Transform, input.Name)),
            features => features
        );

    private string WithTargetMeans(CategoryTransform category, string input)
    {
        var count = category.Values.Count + 1;
        var width = category.MeansPerValue + 1;
        var table = new float[count * width];
        for (var index = 0; index < count; index++)
            category.WriteForTrees(index, table.AsSpan(index * width));
        return graph.Node(
            "Gather",
            [graph.Floats([count, width], table), _transforms.Write(category, input)]
        );
    }

    private static Kind KindOf(InputTransform transform) =>
        transform switch
        {
            NumberTransform { FlagsMissing: false, Ramps: null } => Kind.Number,
            BinaryTransform => Kind.Binary,
            _ => Kind.Separate,
        };

    private string Write(
        IReadOnlyList<InputPlan> inputs,
        Func<InputPlan, Kind> kindOf,
        Func<InputPlan, string> writeSeparately,
        Func<string, string> convert
    )
    {
        SortedDictionary<int, string> pieces = [];
        var groups = Enumerable
            .Range(0, inputs.Count)
            .GroupBy(i => (Kind: kindOf(inputs[i]), Key: KeyOf(kindOf(inputs[i]), inputs[i])));
        foreach (var group in groups)
        {
            var kind = group.Key.Kind;
            List<InputPlan> members = [.. group.Select(i => inputs[i])];
            var block = convert(
                kind is Kind.Separate ? writeSeparately(members[0]) : WriteTogether(kind, members)
            );

            // Other inputs lie between the runs of a block's columns.
            var runs = group.Index().GroupBy(pair => pair.Item - pair.Index, pair => pair.Item);
            var widths = runs.Select(run =>
                run.Sum(i => kind is Kind.OneHot ? (long)inputs[i].Width : 1)
            );
            foreach (var (run, piece) in runs.Zip(graph.SplitColumns(block, [.. widths])))
                pieces[run.First()] = piece;
        }
        return graph.JoinColumns([.. pieces.Values]);
    }

    /// <summary>Only inputs of one datatype fit into one tensor.</summary>
    private static string KeyOf(Kind kind, InputPlan input) =>
        kind switch
        {
            Kind.Separate => input.Name,
            Kind.Number or Kind.Binary => PlanSignature.Input(input).Datatype,
            _ => "",
        };

    private string WriteTogether(Kind kind, List<InputPlan> inputs)
    {
        if (kind is Kind.Number)
            return _transforms.Numbers(TransformsOf<NumberTransform>(), Raw());
        if (kind is Kind.Binary)
            return _transforms.Binaries(TransformsOf<BinaryTransform>(), Raw());

        var indices = graph.JoinColumns([
            .. inputs.Select(input =>
                _transforms.CategoryIndex((CategoryTransform)input.Transform, input.Name)
            ),
        ]);
        return kind is Kind.OneHot ? OneHot(indices, inputs) : indices;

        string Raw() => graph.JoinColumns([.. inputs.Select(input => input.Name)]);

        List<T> TransformsOf<T>() => [.. inputs.Select(input => input.Transform).Cast<T>()];
    }

    /// <summary>Sets one element for each input, at its index plus the widths of the inputs before it.</summary>
    private string OneHot(string indices, List<InputPlan> inputs)
    {
        var offsets = new long[inputs.Count];
        for (var i = 1; i < offsets.Length; i++)
            offsets[i] = offsets[i - 1] + inputs[i - 1].Width;

        var positions = graph.Node("Add", [indices, graph.Integers(offsets)]);
        return graph.MultiHot(positions, offsets[^1] + inputs[^1].Width);
    }
}
