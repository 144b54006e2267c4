using OrleansMl.Client.Federated.Training;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Tests.Federated;

/// <summary>A naive double-precision reference implementation of a dense network's loss.</summary>
internal static class PlainNetwork
{
    /// <summary>The mean loss over all examples with these weights, flat in the order of the layers.</summary>
    public static double Loss(DenseNetwork network, ExampleSet examples, double[] weights) =>
        Enumerable
            .Range(0, examples.Count)
            .Average(example => LossOf(network, examples, example, weights));

    /// <summary>Computes the gradient by central differences.</summary>
    public static double[] Gradient(DenseNetwork network, ExampleSet examples, double[] weights)
    {
        const double Step = 1e-5;
        var gradient = new double[weights.Length];
        for (var i = 0; i < weights.Length; i++)
        {
            var value = weights[i];
            weights[i] = value + Step;
            var above = Loss(network, examples, weights);
            weights[i] = value - Step;
            var below = Loss(network, examples, weights);
            weights[i] = value;
            gradient[i] = (above - below) / (2 * Step);
        }
        return gradient;
    }

    private static double LossOf(
        DenseNetwork network,
        ExampleSet examples,
        int example,
        double[] weights
    )
    {
        double[] values =
        [
            .. examples
                .InputsOf(example)
                .ToArray()
                .Select(value => value * network.Scale[0] + network.Shift[0]),
        ];
        var place = 0;
        foreach (var layer in network.Layers)
        {
            var next = new double[layer.Outputs];
            for (var o = 0; o < next.Length; o++)
            for (var i = 0; i < layer.Inputs; i++)
                next[o] += weights[place++] * values[i];
            for (var o = 0; o < next.Length && layer.Bias is not null; o++)
                next[o] += weights[place++];
            values = [.. next.Select(value => Activate(layer.Activation, value))];
        }
        switch (network.Loss)
        {
            case DenseLoss.Softmax:
                return Math.Log(values.Sum(Math.Exp)) - values[examples.ClassOf(example)];
            case DenseLoss.Sigmoid:
                return Math.Log(
                    1 + Math.Exp(examples.ClassOf(example) == 1 ? -values[0] : values[0])
                );
            default:
                var targets = examples.TargetsOf(example).ToArray();
                return values
                    .Zip(targets, (value, target) => Math.Pow(value - target, 2))
                    .Average();
        }
    }

    private static double Activate(DenseActivation activation, double x) =>
        activation switch
        {
            DenseActivation.Relu => Math.Max(0, x),
            DenseActivation.Gelu => x * NormalCdf(x),
            DenseActivation.Silu => x / (1 + Math.Exp(-x)),
            DenseActivation.Tanh => Math.Tanh(x),
            DenseActivation.Sigmoid => 1 / (1 + Math.Exp(-x)),
            _ => x,
        };

    // 1/2 + φ(x) · (x + x³/3 + x⁵/(3·5) + …): Abramowitz and Stegun 26.2.11.
    private static double NormalCdf(double x)
    {
        var (sum, term) = (x, x);
        for (var i = 3; i < 200; i += 2)
            sum += term *= x * x / i;
        return 0.5 + sum * Math.Exp(-0.5 * x * x) / Math.Sqrt(2 * Math.PI);
    }
}
