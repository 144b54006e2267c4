using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Federated.Core.Packaging;

namespace OrleansMl.Federated.Core;

/// <summary>Finds the networks that devices can train without a framework.</summary>
public static class DenseNetworks
{
    /// <summary>
    /// Converts a plan to a sequence of dense layers whose input is the concatenated features, with images in row-major order. Returns null for
    /// other architectures, or for training that devices do not support: dropout, class weights or scaled targets.
    /// </summary>
    public static DenseNetwork? TryOf(ModelPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        if (plan.Heads is not [{ } head] || LossOf(head) is not { } loss)
            return null;
        var scaling = plan.Inputs.Select(static i => ScalingOf(i.Transform)).ToList();
        if (scaling.Any(static s => s is null))
            return null;
        double[] limits =
        [
            .. plan
                .Inputs.Zip(scaling, static (input, s) =>
                    Repeat(PlausibleRanges.LimitOf(input.Transform) ?? 0, s!.Value.Scale.Length)
                )
                .SelectMany(static limit => limit),
        ];
        var layers = new List<DenseLayer>();
        var sound =
            (
                plan.Inputs is [var only]
                    ? Add(layers, ParameterNames.Encoder(only.Name), only.Encoder)
                    : plan.Inputs.All(static i => i.Encoder.All(static l => l is FlattenLayer))
            )
            && Add(layers, ParameterNames.Combiner, plan.Combiner)
            && Add(layers, ParameterNames.Head(head.Name), head.Layers)
            && layers is [.., { Activation: DenseActivation.None }];
        return sound
            ? new DenseNetwork
            {
                Inputs = layers[0].Inputs,
                Scale = Shorten([.. scaling.SelectMany(static s => s!.Value.Scale)]),
                Shift = Shorten([.. scaling.SelectMany(static s => s!.Value.Shift)]),
                Limit = Array.Exists(limits, static limit => limit > 0) ? Shorten(limits) : null,
                Layers = layers,
                Loss = loss,
            }
            : null;
    }

    private static DenseLoss? LossOf(HeadPlan head) =>
        head.ClassWeights.Count > 0 || head.LabelSmoothing > 0
            ? null
            : head.Loss switch
            {
                LossKind.CrossEntropy => DenseLoss.Softmax,
                LossKind.BinaryCrossEntropy => DenseLoss.Sigmoid,
                LossKind.MeanSquared
                    when head is { TargetShift: 0, TargetScale: 1, TargetOffset: null } =>
                    DenseLoss.Squared,
                _ => null,
            };

    /// <summary>Expresses a transform as <c>x · scale + shift</c> per raw value, or returns null if that is not possible.</summary>
    private static (double[] Scale, double[] Shift)? ScalingOf(InputTransform transform) =>
        transform switch
        {
            // With one channel, interleaved and planar layouts are identical.
            ImageTransform { Channels: 1 } image => (
                Repeat(1 / (255.0 * image.Deviation[0]), image.Height * image.Width),
                Repeat(-(double)image.Mean[0] / image.Deviation[0], image.Height * image.Width)
            ),
            NumberTransform { AllowsMissing: false, Ramps: null } number => (
                [1.0 / number.Scale],
                [-number.Shift / number.Scale]
            ),
            BinaryTransform => ([1], [0]),
            VectorTransform vector => (
                [.. vector.Scale.Select(static s => 1.0 / s)],
                [.. vector.Shift.Zip(vector.Scale, static (shift, s) => -(double)shift / s)]
            ),
            _ => null,
        };

    /// <summary>Adds a list of layers; false when one isn't dense.</summary>
    private static bool Add(List<DenseLayer> dense, string list, IReadOnlyList<Layer> layers)
    {
        for (var i = 0; i < layers.Count; i++)
        {
            var name = ParameterNames.Layer(list, i);
            switch (layers[i])
            {
                case LinearLayer linear:
                    dense.Add(
                        new DenseLayer
                        {
                            Weight = ParameterNames.Parameter(name, ParameterNames.Weight),
                            Bias = linear.Bias
                                ? ParameterNames.Parameter(name, ParameterNames.Bias)
                                : null,
                            Inputs = linear.Inputs,
                            Outputs = linear.Outputs,
                        }
                    );
                    break;
                case ActivationLayer activation
                    when dense is [.., { Activation: DenseActivation.None }]:
                    dense[^1] = dense[^1] with { Activation = ActivationOf(activation.Kind) };
                    break;
                case FlattenLayer when dense.Count == 0:
                    break;
                default:
                    return false;
            }
        }
        return true;
    }

    private static DenseActivation ActivationOf(ActivationKind kind) =>
        kind switch
        {
            ActivationKind.Relu => DenseActivation.Relu,
            ActivationKind.Gelu => DenseActivation.Gelu,
            ActivationKind.Silu => DenseActivation.Silu,
            ActivationKind.Tanh => DenseActivation.Tanh,
            ActivationKind.Sigmoid => DenseActivation.Sigmoid,
            _ => throw new ArgumentOutOfRangeException(
                nameof(kind),
                kind,
                "The activation is unknown."
            ),
        };

    private static double[] Repeat(double value, int count) => [.. Enumerable.Repeat(value, count)];

    /// <summary>Collapses the array to one value if all are equal.</summary>
    private static double[] Shorten(double[] values) =>
        values.All(v => v == values[0]) ? [values[0]] : values;
}
