using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Architectures.Numbers;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Core.Rounds.SecondOrder;

/// <summary>
/// The tensors that devices send for an additive model. Below, x is a row's features, r its residual and h its curvature, per output.
/// The output layer's tensors carry the gradient, which is the mean of r·x and of r.
/// </summary>
public sealed class NewtonLayout
{
    /// <summary>The mean of h.</summary>
    public const string Total = "newton.total";

    /// <summary>The mean of h·x.</summary>
    public const string Sums = "newton.sums";

    /// <summary>The mean of h·x². For the features of a bag, it is multiplied by the square root of their number in the row.</summary>
    public const string Squares = "newton.squares";

    /// <summary>The mean of h times the ranks of two <see cref="Paired"/> numbers. No other value combines two inputs.</summary>
    public const string Pairs = "newton.pairs";

    /// <summary>With privacy, the gradient of each number's linear trend.</summary>
    public const string Trends = "newton.trends";

    /// <summary>With privacy, the part of the bias's gradient that its clipping cuts off. Only a target with a long tail has it.</summary>
    public const string Tail = "newton.tail";

    /// <summary>The limit on the values of one update.</summary>
    public const int MaxValues = 1_000_000;

    private const int MaxPaired = 64;

    private static readonly Ramps Flag = new([-1, 1], [0], Variance: 1, IsSpread: false);

    /// <param name="plan">An additive model.</param>
    public NewtonLayout(ModelPlan plan, NewtonVariant variant)
    {
        Inputs = plan.Inputs;
        Head = plan.Heads[0];
        Variant = variant;
        Features = plan.CombinerWidth;
        Outputs = ((LinearLayer)Head.Layers[0]).Outputs;
        List<FeatureBlock> blocks = [];
        var first = 0;
        foreach (var input in plan.Inputs)
        {
            blocks.AddRange(BlocksOf(input, first));
            first += input.Width;
        }

        Blocks = blocks;
        Numbers = blocks.FindAll(block => block.IsNumber);
        List<FeatureBlock> spread = [.. Numbers.Where(block => block.Ramps!.IsSpread)];
        Paired = spread.Count > 1 ? [.. spread.Take(MaxPaired)] : [];

        var layer = ParameterNames.OfLayers(ParameterNames.Head(Head.Name), Head.Layers);
        Weights = layer[0].Name;
        Biases = layer[1].Name;
        ParameterSpec[] extra =
            variant is NewtonVariant.Private
                ?
                [
                    Tensor(Trends, Numbers.Count),
                    Tensor(Tail, StandardizedFeatures.TailOf(Head) > 0 ? 1 : 0),
                ]
                :
                [
                    Tensor(Total),
                    Tensor(Sums, Features),
                    Tensor(Squares, Features),
                    Tensor(Pairs, Paired.Count, Paired.Count),
                ];
        Tensors = [.. layer, .. extra.Where(tensor => tensor.Elements > 0)];
    }

    public IReadOnlyList<InputPlan> Inputs { get; }

    public HeadPlan Head { get; }

    public NewtonVariant Variant { get; }

    public int Features { get; }

    public int Outputs { get; }

    /// <summary>The name of the output layer's weights, outputs × features.</summary>
    public string Weights { get; }

    /// <summary>The name of the output layer's biases.</summary>
    public string Biases { get; }

    public IReadOnlyList<FeatureBlock> Blocks { get; }

    public IReadOnlyList<FeatureBlock> Numbers { get; }

    /// <summary>The numbers whose products are sent.</summary>
    public IReadOnlyList<FeatureBlock> Paired { get; }

    /// <summary>The output layer's tensors, followed by those that only carry sums. The latter are 0 in every download.</summary>
    public IReadOnlyList<ParameterSpec> Tensors { get; }

    public bool PredictsNumber => Head.Type is FeatureType.Number;

    /// <summary>The number of outputs that move one log-odds: the two of a softmax with two classes, and otherwise 1.</summary>
    public int Twins => Outputs == 2 ? 2 : 1;

    /// <summary>Explains why an update would be too large, or returns null if it is not.</summary>
    public string? FindExcess() =>
        Tensors.Sum(tensor => tensor.Elements) is > MaxValues and var values
            ? $"its {Features:N0} features and {Outputs:N0} outputs need updates of {values:N0} values, and the limit is {MaxValues:N0}"
            : null;

    private static FeatureBlock[] BlocksOf(InputPlan input, int first)
    {
        if (input.Transform is BinaryTransform)
            return [new(first, 1) { Ramps = Flag }];
        if (input.Transform is not NumberTransform { Ramps: { } ramps } number)
            return [new(first, input.Width) { IsOneHot = input.Transform is CategoryTransform }];

        var own = new FeatureBlock(first, ramps.Count) { Ramps = ramps, IsNumber = true };
        return number.FlagsMissing ? [own, new(first + ramps.Count, 1) { Ramps = Flag }] : [own];
    }

    private ParameterSpec Tensor(string name, params long[] shape) =>
        new(name, [Outputs, .. shape], Trained: true);
}
