using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Architectures.Numbers;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Federated.Core.Tables;

/// <summary>Turns a linear version into the additive model that the strategy <c>newton</c> trains: one-hot categories and piecewise-linear numbers.</summary>
public static class AdditiveModels
{
    /// <summary>A version has only a number's scaling. The inner knots are the octiles of a normal distribution, and the outer ones follow a long tail.</summary>
    private static readonly double[] Knots =
    [
        -100,
        -10,
        -3,
        -1.15,
        -0.67,
        -0.32,
        0,
        0.32,
        0.67,
        1.15,
        3,
        10,
        100,
    ];

    /// <summary>Most values of a long-tailed amount lie between 0 and its mean. These are further knots, as fractions of that mean.</summary>
    private static readonly double[] SkewedKnots = [0, 0.01, 0.03, 0.1, 0.25, 0.5];

    /// <summary>The means, in standard deviations, that suggest a long tail. A smaller one is that of a centered column.</summary>
    private const double MinSkewedMean = 0.03;
    private const double MaxSkewedMean = 1.2;

    /// <summary>Knots that are closer, in standard deviations, would give a ramp that single precision cannot resolve.</summary>
    private const double MinWidth = 1e-4;

    /// <summary>A logistic distribution with this scale has the variance 1.</summary>
    private static readonly double LogisticScale = Math.Sqrt(3) / Math.PI;

    /// <summary>Returns a clause that says why the model cannot be made additive, or null if it can.</summary>
    public static string? FindObstacle(ModelPlan? plan)
    {
        if (plan is null || !LinearStarts.HasLinearLayers(plan))
            return "it is not a linear model";
        if (plan.Heads is not [{ Task: null, Tag: null, Shape.Count: 0, Exposure: null } head])
            return "it does not predict exactly one class or number";
        if (
            head
            is not {
                Loss: LossKind.MeanSquared or LossKind.CrossEntropy or LossKind.BinaryCrossEntropy,
                ClassWeights.Count: 0,
                LabelSmoothing: 0,
                Layers: [LinearLayer { Bias: true }]
            }
        )
            return "its loss is not the plain squared error or log loss";

        return plan.Inputs.FirstOrDefault(input => !IsColumn(input.Transform)) is { } other
            ? $"its input '{other.Name}' is not a number, boolean, category, date, text or list of tags"
            : null;
    }

    /// <summary>Returns the additive plan of a model without an obstacle.</summary>
    public static ModelPlan Plan(ModelPlan linear)
    {
        var oneHot = WithOneHot(linear);
        return LinearStarts.WithInputs(oneHot, [.. oneHot.Inputs.Select(WithRamps)]);
    }

    /// <summary>Returns the output layer with which <see cref="Plan"/> predicts what the linear model does.</summary>
    /// <param name="read">Reads one of the linear model's tensors by name.</param>
    public static (float[] Weights, float[] Biases) Convert(
        ModelPlan linear,
        Func<string, float[]> read
    )
    {
        var head = linear.Heads[0];
        var layer = ParameterNames.OfLayers(ParameterNames.Head(head.Name), head.Layers);
        var oneHot = WithOneHot(linear);
        var rows = LinearStarts.Multiply(linear, read(layer[0].Name), read);
        var biases = read(layer[1].Name);
        List<float> weights = [];
        foreach (var (output, row) in rows.Chunk(oneHot.CombinerWidth).Index())
        {
            var first = 0;
            foreach (var input in oneHot.Inputs)
            {
                var own = row[first..(first + input.Width)];
                first += input.Width;
                if (input.Transform is not NumberTransform { Ramps: null } number)
                {
                    weights.AddRange(own);
                    continue;
                }

                var ramps = CreateRamps(number);
                weights.AddRange(ramps.Widths().Select(width => width * own[0]));
                weights.AddRange(own.Skip(1));
                biases[output] += ramps.Knots[0] * own[0];
            }
        }
        return ([.. weights], biases);
    }

    private static bool IsColumn(InputTransform transform) =>
        transform
            is NumberTransform
                or BinaryTransform
                or CategoryTransform
                or DateTransform
                or TextTransform
                or TagsTransform;

    private static ModelPlan WithOneHot(ModelPlan plan) =>
        LinearStarts.WithOneHot(new ModelStart("", plan, Dataset: null)).Plan;

    private static InputPlan WithRamps(InputPlan input)
    {
        if (input.Transform is not NumberTransform { Ramps: null } number)
            return input;

        var encoded = number with { Ramps = CreateRamps(number) };
        return input with { Transform = encoded, Width = encoded.Width };
    }

    private static Ramps CreateRamps(NumberTransform number)
    {
        var mean = number.Shift / number.Scale;
        var skewed = Math.Abs(mean) is > MinSkewedMean and < MaxSkewedMean
            ? SkewedKnots.Select(fraction => (fraction - 1) * mean)
            : [];
        return Ramps.Of(
            skewed
                .Where(extra => Knots.All(knot => Math.Abs(knot - extra) > MinWidth))
                .Concat(Knots)
                .Order(),
            fraction => LogisticScale * Math.Log(fraction / (1 - fraction)),
            isSpread: false
        );
    }
}
