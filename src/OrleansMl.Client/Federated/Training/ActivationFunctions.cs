using System.Numerics.Tensors;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Client.Federated.Training;

/// <summary>Activation functions of dense layers and their derivatives.</summary>
internal static class ActivationFunctions
{
    /// <summary>Whether the derivative needs the pre-activation value, not just the output.</summary>
    public static bool NeedsSum(DenseActivation activation) =>
        activation is DenseActivation.Gelu or DenseActivation.Silu;

    /// <summary>Applies the activation in place.</summary>
    public static void Apply(DenseActivation activation, Span<float> values)
    {
        switch (activation)
        {
            case DenseActivation.None:
                return;
            case DenseActivation.Relu:
                TensorPrimitives.Max(values, 0f, values);
                return;
            case DenseActivation.Tanh:
                TensorPrimitives.Tanh(values, values);
                return;
            case DenseActivation.Sigmoid:
                TensorPrimitives.Sigmoid(values, values);
                return;
            case DenseActivation.Silu:
                foreach (ref var value in values)
                    value *= Logistic(value);
                return;
            case DenseActivation.Gelu:
                foreach (ref var value in values)
                    value *= (float)NormalCdf(value);
                return;
            default:
                throw new NotSupportedException(
                    $"The model uses the activation {activation}, which this client does not support."
                );
        }
    }

    /// <summary>Multiplies gradients by the activation's derivative.</summary>
    /// <param name="activation">The layer's activation.</param>
    /// <param name="sums">The pre-activation values if <see cref="NeedsSum"/> is true, or an empty span otherwise.</param>
    /// <param name="outcomes">The activation's outputs.</param>
    /// <param name="gradients">The gradients with respect to the outputs, which the method replaces with the gradients with respect to the pre-activation values.</param>
    public static void MultiplySlope(
        DenseActivation activation,
        ReadOnlySpan<float> sums,
        ReadOnlySpan<float> outcomes,
        Span<float> gradients
    )
    {
        switch (activation)
        {
            case DenseActivation.Relu:
                for (var i = 0; i < gradients.Length; i++)
                    gradients[i] = outcomes[i] > 0 ? gradients[i] : 0;
                return;
            case DenseActivation.Tanh:
                for (var i = 0; i < gradients.Length; i++)
                    gradients[i] *= 1 - outcomes[i] * outcomes[i];
                return;
            case DenseActivation.Sigmoid:
                for (var i = 0; i < gradients.Length; i++)
                    gradients[i] *= outcomes[i] * (1 - outcomes[i]);
                return;
            case DenseActivation.Silu:
                for (var i = 0; i < gradients.Length; i++)
                {
                    var logistic = Logistic(sums[i]);
                    gradients[i] *= logistic * (1 + sums[i] * (1 - logistic));
                }
                return;
            case DenseActivation.Gelu:
                for (var i = 0; i < gradients.Length; i++)
                    gradients[i] *= (float)(
                        NormalCdf(sums[i])
                        + sums[i] * Math.Exp(-0.5 * sums[i] * sums[i]) / Math.Sqrt(2 * Math.PI)
                    );
                return;
            case DenseActivation.None:
            default:
                return;
        }
    }

    private static double NormalCdf(double value)
    {
        var tail = SpecialFunctions.TwoSidedNormal(value) / 2;
        return value > 0 ? 1 - tail : tail;
    }

    private static float Logistic(float value) => 1 / (1 + MathF.Exp(-value));
}
