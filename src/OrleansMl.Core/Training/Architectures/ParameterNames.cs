using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>
/// The names of a network's parameters: the module's state, the weights file and the exporter all use these.
/// <code>
/// inputs.{feature}.encoder.{i}.weight     combiner.{i}.weight     heads.{name}.{i}.weight
/// {layer}.body.{i}.weight and {layer}.shortcut.{i}.weight inside a ResidualLayer
/// </code>
/// <c>{i}</c> counts every layer of its list from 0, those without parameters too. Shapes are those of torch: Linear
/// O×I, Conv2d O×I×K×K, Embedding N×D, biases and normalizations one dimension.
/// </summary>
public static class ParameterNames
{
    /// <summary>Prefix of the combiner's layers.</summary>
    public const string Combiner = "combiner";

    /// <summary>Linear, Conv2d, Embedding and the scale of a normalization.</summary>
    public const string Weight = "weight";

    /// <summary>Linear, Conv2d and the shift of a normalization.</summary>
    public const string Bias = "bias";

    /// <summary>Batch normalization: the mean that evaluation uses.</summary>
    public const string RunningMean = "running_mean";

    /// <summary>Batch normalization: the variance that evaluation uses.</summary>
    public const string RunningVariance = "running_var";

    /// <summary>Kernel: the matrix that rows are multiplied by before distances are measured.</summary>
    public const string Projection = "projection";

    /// <summary>Kernel: the projected training rows.</summary>
    public const string Centers = "centers";

    /// <summary>Prefix of the optimizer state stored with a version's weights. Weight readers skip these arrays.</summary>
    public const string OptimizerPrefix = "optimizer.";

    /// <summary>Prefix of an input's encoder layers.</summary>
    public static string Encoder(string feature) => $"inputs.{feature}.encoder";

    /// <summary>The start of the names of an ensemble member's arrays; empty for a single model.</summary>
    public static string Member(int index, int members) => members == 1 ? "" : $"members.{index}.";

    /// <summary>Prefix of a head's layers.</summary>
    public static string Head(string name) => $"heads.{name}";

    /// <summary>Prefix of the layer at an index of a list of layers.</summary>
    public static string Layer(string list, int index) => $"{list}.{index}";

    /// <summary>Prefix of a residual layer's body.</summary>
    public static string Body(string layer) => $"{layer}.body";

    /// <summary>Prefix of a residual layer's shortcut.</summary>
    public static string Shortcut(string layer) => $"{layer}.shortcut";

    /// <summary>A parameter of a layer.</summary>
    public static string Parameter(string layer, string parameter) => $"{layer}.{parameter}";

    /// <summary>Every array of a plan's state, in the network's order: inputs, combiner, heads. An imported graph contributes only what is trained. The weights file has this order.</summary>
    public static IReadOnlyList<ParameterSpec> Of(ModelPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return
        [
            .. OfGraphs(plan),
            .. plan.Inputs.SelectMany(input => OfLayers(Encoder(input.Name), input.Encoder)),
            .. OfLayers(Combiner, plan.Combiner),
            .. plan.Heads.SelectMany(head => OfLayers(Head(head.Name), head.Layers)),
        ];
    }

    /// <summary>Returns the arrays that training changes in an imported graph or in pretrained encoders.</summary>
    public static IEnumerable<ParameterSpec> OfGraphs(ModelPlan plan) =>
        plan.Graph?.Parameters() ?? plan.Inputs.SelectMany(OfTuning);

    /// <summary>Returns the arrays that training changes in an input's pretrained encoder.</summary>
    public static IEnumerable<ParameterSpec> OfTuning(InputPlan input)
    {
        var weights = input.Tuning?.Graph!.AllWeights().ToList() ?? [];
        var byPath = weights.ToLookup(weight => weight.Path);

        // Learning rate multipliers select layers by their paths, but only the initializers' names are unique.
        return weights.Select(weight =>
            weight.ToSpec() with
            {
                Name = Parameter(
                    Encoder(input.Name),
                    byPath[weight.Path].Skip(1).Any() ? $"{weight.Path}.{weight.Name}" : weight.Path
                ),
            }
        );
    }

    /// <summary>Every array of a list of layers.</summary>
    public static IReadOnlyList<ParameterSpec> OfLayers(string list, IReadOnlyList<Layer> layers) =>
        [.. layers.SelectMany((layer, index) => OfLayer(Layer(list, index), layer))];

    private static IEnumerable<ParameterSpec> OfLayer(string name, Layer layer) =>
        layer switch
        {
            LinearLayer linear => Affine(
                name,
                [linear.Outputs, linear.Inputs],
                linear.Outputs,
                linear.Bias
            ),
            Conv2dLayer conv => Affine(
                name,
                [conv.OutputChannels, conv.InputChannels, conv.KernelSize, conv.KernelSize],
                conv.OutputChannels,
                conv.Bias
            ),
            EmbeddingLayer embedding => Affine(
                name,
                [embedding.Count, embedding.Dimension],
                0,
                bias: false
            ),
            LayerNormLayer norm => Affine(name, [norm.Features], norm.Features, bias: true),
            KernelLayer kernel =>
            [
                new(Parameter(name, Projection), [kernel.Inputs, kernel.Inputs], Trained: true),
                new(Parameter(name, Centers), [kernel.Centers, kernel.Inputs], Trained: true),
                new(Parameter(name, Weight), [kernel.Outputs, kernel.Centers], Trained: true),
            ],
            BatchNorm1dLayer norm => BatchNorm(name, norm.Features),
            BatchNorm2dLayer norm => BatchNorm(name, norm.Channels),
            ResidualLayer residual => OfLayers(Body(name), residual.Body)
                .Concat(OfLayers(Shortcut(name), residual.Shortcut)),
            _ => [],
        };

    private static IEnumerable<ParameterSpec> Affine(
        string name,
        long[] weight,
        long outputs,
        bool bias
    )
    {
        yield return new ParameterSpec(Parameter(name, Weight), weight, Trained: true);
        if (bias)
            yield return new ParameterSpec(Parameter(name, Bias), [outputs], Trained: true);
    }

    private static IEnumerable<ParameterSpec> BatchNorm(string name, long features)
    {
        yield return new ParameterSpec(Parameter(name, Weight), [features], Trained: true);
        yield return new ParameterSpec(Parameter(name, Bias), [features], Trained: true);
        yield return new ParameterSpec(Parameter(name, RunningMean), [features], Trained: false);
        yield return new ParameterSpec(
            Parameter(name, RunningVariance),
            [features],
            Trained: false
        );
    }
}
