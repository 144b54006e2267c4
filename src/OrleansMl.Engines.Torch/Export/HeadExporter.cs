using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Regression;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using static OrleansMl.Core.Graphs.GraphWriter;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>Exports the conversion from a head's logits or value to the model's outputs.</summary>
internal sealed class HeadExporter(GraphWriter graph, IReadOnlyList<HeadPlan> heads)
{
    private readonly IReadOnlyList<int[]> _quantileGroups = QuantileGroups.Of(heads);
    private readonly Dictionary<string, string> _numbers = [];

    /// <summary>By head, the tensor that <see cref="Write"/> was given.</summary>
    public Dictionary<string, string> Scores { get; } = [];

    /// <summary>Writes the outputs of <paramref name="head"/>. <paramref name="x"/> is its last layer's output or, for a representation, its first layer's input.</summary>
    public void Write(HeadPlan head, string x)
    {
        Scores[head.Name] = x;
        switch (head.Type)
        {
            case FeatureType.Category:
                var probabilities = graph.Node(
                    "Softmax",
                    [x],
                    [Integer("axis", -1)],
                    PlanSignature.ProbabilitiesOutput(head)
                );
                WriteLabel(head, head.IsOrdered || head.Threshold is not null ? probabilities : x);
                break;
            case FeatureType.Binary:
                var probability = Sigmoid(Column(x), PlanSignature.ProbabilityOutput(head));
                graph.Node("Greater", [probability, Threshold(head)], output: head.Name);
                break;
            case FeatureType.Number:
                WriteNumber(head, WriteEnsembleValue(head, x));
                break;
            case FeatureType.Representation:
                graph.Node("Identity", [x], output: head.Name);
                break;
            default:
                throw new NotSupportedException(
                    $"A head of type {head.Type} cannot be exported to ONNX."
                );
        }
    }

    /// <summary>Writes the value that an ensemble averages: probabilities or a number.</summary>
    public string WriteEnsembleValue(HeadPlan head, string x) =>
        head.Type switch
        {
            FeatureType.Category => graph.Node("Softmax", [x], [Integer("axis", -1)]),
            FeatureType.Binary => Sigmoid(Column(x)),
            _ when head.VariancePower is not null => graph.Node("Exp", [Unscaled(head, x)]),
            _ => Unscaled(head, x),
        };

    /// <summary>Writes the outputs of <paramref name="head"/> from the mean of <see cref="WriteEnsembleValue"/>.</summary>
    public void WritePrediction(HeadPlan head, string mean)
    {
        switch (head.Type)
        {
            case FeatureType.Category:
                graph.Node("Identity", [mean], output: PlanSignature.ProbabilitiesOutput(head));
                WriteLabel(head, mean);
                break;
            case FeatureType.Binary:
                graph.Node("Identity", [mean], output: PlanSignature.ProbabilityOutput(head));
                graph.Node("Greater", [mean, Threshold(head)], output: head.Name);
                break;
            default:
                WriteNumber(head, mean);
                break;
        }
    }

    private string Unscaled(HeadPlan head, string x)
    {
        var values = graph.Node(
            "Reshape",
            [x, graph.Integers([-1, .. head.Shape.Select(length => (long)length)])]
        );
        var scaled = graph.Node("Mul", [values, graph.Floats([], head.TargetScale)]);
        return graph.Node("Add", [scaled, graph.Floats([], head.TargetShift)]);
    }

    /// <summary>Writes a regression output. Quantiles of one column wait for the last of them, and are then sorted in each row.</summary>
    private void WriteNumber(HeadPlan head, string value)
    {
        if (head.Exposure is { } exposure)
            value = graph.Node("Mul", [value, Exposure(exposure)]);

        _numbers[head.Name] = value;
        var group = _quantileGroups.FirstOrDefault(group =>
            group.Any(i => heads[i].Name == head.Name)
        );
        List<HeadPlan> members = group is null ? [head] : [.. group.Select(i => heads[i])];
        if (!members.TrueForAll(member => _numbers.ContainsKey(member.Name)))
            return;

        // An insertion sort of whole columns: a model has at most 16 such outputs.
        var values = members.ConvertAll(member => _numbers[member.Name]);
        for (var next = 1; next < values.Count; next++)
        {
            for (var i = next; i > 0; i--)
            {
                string[] pair = [values[i - 1], values[i]];
                values[i - 1] = graph.Node("Min", pair);
                values[i] = graph.Node("Max", pair);
            }
        }

        foreach (var (member, sorted) in members.Zip(values))
            WriteWithOffset(member, sorted);
    }

    /// <summary>Turns a negative exposure into NaN, because a negative count would pass for a prediction.</summary>
    private string Exposure(string input)
    {
        var isNegative = graph.Node("Less", [input, graph.Floats([], 0)]);
        return Column(graph.Node("Where", [isNegative, graph.Floats([], float.NaN), input]));
    }

    private void WriteWithOffset(HeadPlan head, string value)
    {
        if (head.TargetOffset is not { } offset)
        {
            graph.Node("Identity", [value], output: head.Name);
            return;
        }
        var wide = graph.Cast(value, TensorProto.Types.DataType.Double);
        graph.Node("Add", [wide, graph.Double(offset)], output: head.Name);
    }

    /// <summary>Writes the highest-scoring label, or the median for ordinal classes, matching <see cref="HeadPlan.ClassOf"/>.</summary>
    private void WriteLabel(HeadPlan head, string scores)
    {
        if (head.Threshold is { PositiveIndex: var positive })
        {
            WriteThresholdedLabel(head, scores, positive);
            return;
        }
        if (head.IsOrdered)
            scores = graph.Node(
                "Cast",
                [
                    graph.Node(
                        "GreaterOrEqual",
                        [graph.Node("CumSum", [scores, graph.Integers(1)]), graph.Floats([], 0.5f)]
                    ),
                ],
                [Integer("to", (long)TensorProto.Types.DataType.Float)]
            );
        var best = graph.Node("ArgMax", [scores], [Integer("axis", 1), Integer("keepdims", 0)]);
        graph.Node("Gather", [Labels(head), best], [Integer("axis", 0)], head.Name);
    }

    private void WriteThresholdedLabel(HeadPlan head, string probabilities, int positive)
    {
        var probability = graph.Node(
            "Gather",
            [probabilities, graph.Integers(positive)],
            [Integer("axis", 1)]
        );
        var isPositive = graph.Node("Greater", [Column(probability), Threshold(head)]);

        // An imported graph's opset may be older than Where.
        var index = graph.Node(
            "Gather",
            [
                graph.Integers(1 - positive, positive),
                graph.Cast(isPositive, TensorProto.Types.DataType.Int64),
            ]
        );
        graph.Node("Gather", [Labels(head), index], [Integer("axis", 0)], head.Name);
    }

    /// <summary>
    /// Writes 1 / (1 + exp(−x)). ONNX Runtime's Sigmoid has an absolute error of about 1e-7, so it returns 0 for smaller probabilities.
    /// The resulting ties would change a confident model's ROC AUC and log loss.
    /// </summary>
    private string Sigmoid(string x, string? output = null)
    {
        var oddsAgainst = graph.Node("Exp", [graph.Node("Neg", [x])]);
        var denominator = graph.Node("Add", [oddsAgainst, graph.Floats([], 1)]);
        return graph.Node("Reciprocal", [denominator], output: output);
    }

    private string Threshold(HeadPlan head) =>
        graph.Floats([], head.Threshold?.Value ?? BinaryMetrics.DefaultThreshold);

    private string Labels(HeadPlan head) =>
        head.IntegerClasses
            ? graph.Integers([.. head.Classes.Select(c => long.Parse(c))])
            : graph.Texts(head.Classes);

    /// <summary>N×1 → N.</summary>
    private string Column(string x) => graph.Node("Reshape", [x, graph.Integers(-1)]);
}
