using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Tasks.Anomalies;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Export.Trees;
using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Torch.Tasks.Anomalies;

/// <summary>Writes an isolation forest's graph. The trees return each row's leaves, whose lengths and credits are then looked up.</summary>
internal sealed class AnomalyExporter(GraphWriter graph, ModelPlan plan, IsolationForest forest)
{
    private const int Depth = IsolationForest.MaxDepth;

    /// <summary>More than all trees together can credit to an input.</summary>
    private const float OutOfRangeCredit = 1e6f;

    private readonly string _output = plan.Heads[0].Name;
    private readonly int _trees = forest.Trees.Count;

    public void Write(float threshold)
    {
        var features = new InputExporter(graph).WriteForTrees(plan.Inputs);
        var isZero = graph.Cast(graph.Node("Equal", [features, graph.Double(0)]), DataType.Double);
        var ranks = graph.Node(
            "Mul",
            [isZero, graph.Doubles([forest.UnseenRanks.Length], forest.UnseenRanks)]
        );
        var leaves = graph.Cast(
            new TreesExporter(graph).Write(
                forest.Trees,
                _trees,
                graph.Node("Add", [features, ranks])
            ),
            DataType.Int64
        );

        var lengths = graph.Node(
            "Gather",
            [
                graph.Floats([forest.Leaves.Count], [.. forest.Leaves.Select(leaf => leaf.Length)]),
                leaves,
            ]
        );
        var mean = graph.Node(
            "ReduceMean",
            [lengths],
            [IntegerList("axes", 1), Integer("keepdims", 0)]
        );
        var exponent = graph.Node(
            "Mul",
            [mean, graph.Floats([], (float)(-Math.Log(2) / forest.UsualLength))]
        );
        List<string> scores = [graph.Node("Exp", [exponent])];
        var outside = forest.Ranges.Count > 0 ? WriteRangeScores(features) : null;
        if (outside is not null)
            scores.Add(
                graph.Node("ReduceMax", [outside], [IntegerList("axes", 1), Integer("keepdims", 0)])
            );
        var score = graph.Node("Max", scores, output: AnomalyPlan.ScoreOutput(_output));
        graph.Node("Greater", [score, graph.Floats([], threshold)], output: _output);

        WriteReasons(leaves, outside);
    }

    /// <summary>Writes <see cref="TrainedRange.Score"/> for all rows and ranges.</summary>
    private string WriteRangeScores(string features)
    {
        var ranges = forest.Ranges;
        var values = graph.Node(
            "Gather",
            [features, graph.Integers([.. ranges.Select(range => (long)range.Feature)])],
            [Integer("axis", 1)]
        );
        var below = graph.Node("Sub", [Each(range => range.Min), values]);
        var above = graph.Node("Sub", [values, Each(range => range.Max)]);
        var distance = graph.Node(
            "Max",
            [
                graph.Node("Div", [below, Each(range => range.LowerMargin)]),
                graph.Node("Div", [above, Each(range => range.UpperMargin)]),
            ]
        );
        var rest = graph.Node("Div", [graph.Double(TrainedRange.ScoreSpan), distance]);
        var scores = graph.Cast(graph.Node("Sub", [graph.Double(1), rest]), DataType.Float);
        var isFar = graph.Node("Greater", [distance, graph.Double(1)]);
        return graph.Node("Where", [isFar, scores, graph.Floats([], 0)]);

        string Each(Func<TrainedRange, double> value) =>
            graph.Doubles([ranges.Count], [.. ranges.Select(value)]);
    }

    private string AddRangeCredits(string credits, string outside)
    {
        var inputs = graph.Integers([.. forest.Ranges.Select(range => (long)range.Input)]);
        return graph.Node(
            "ScatterElements",
            [
                credits,
                graph.Node("Expand", [inputs, graph.Node("Shape", [outside])]),
                graph.Node("Mul", [outside, graph.Floats([], OutOfRangeCredit)]),
            ],
            [Integer("axis", 1), Text("reduction", "add")]
        );
    }

    /// <summary>Names the inputs that are out of range, then those whose splits shortened a row's paths most. An input that lengthened them is not named.</summary>
    private void WriteReasons(string leaves, string? outside)
    {
        var splits = forest
            .Leaves.SelectMany(leaf =>
                leaf.Path.Concat(new (int Input, float Credit)[Depth - leaf.Path.Length])
            )
            .ToList();
        var inputs = graph.Cast(
            LookUp([.. splits.Select(split => (float)split.Input)]),
            DataType.Int64
        );
        var rows = graph.Node(
            "Slice",
            [graph.Node("Shape", [leaves]), graph.Integers(0), graph.Integers(1)]
        );
        var zeros = graph.Node(
            "ConstantOfShape",
            [graph.Node("Concat", [rows, graph.Integers(plan.Inputs.Count)], [Integer("axis", 0)])]
        );
        var credits = graph.Node(
            "ScatterElements",
            [zeros, inputs, LookUp([.. splits.Select(split => split.Credit)])],
            [Integer("axis", 1), Text("reduction", "add")]
        );

        if (outside is not null)
            credits = AddRangeCredits(credits, outside);

        var outputs = AnomalyPlan.ReasonOutputs(_output, plan.Inputs.Count);
        var best = graph.Outputs(
            "TopK",
            [credits, graph.Integers(outputs.Count)],
            attributes: null,
            count: 2
        );
        var named = graph.Node(
            "Where",
            [
                graph.Node("Greater", [best[0], graph.Floats([], 0)]),
                best[1],
                graph.Integers(plan.Inputs.Count),
            ]
        );
        var names = graph.Texts([.. plan.Inputs.Select(input => input.Column), ""]);
        foreach (var (rank, output) in outputs.Index())
        {
            var column = graph.Node("Gather", [named, graph.Integers(rank)], [Integer("axis", 1)]);
            graph.Node(
                "Gather",
                [names, graph.Node("Reshape", [column, graph.Integers(-1)])],
                output: output
            );
        }

        string LookUp(float[] table) =>
            graph.Node(
                "Reshape",
                [
                    graph.Node(
                        "Gather",
                        [graph.Floats([forest.Leaves.Count, Depth], table), leaves]
                    ),
                    graph.Integers(-1, _trees * Depth),
                ]
            );
    }
}
