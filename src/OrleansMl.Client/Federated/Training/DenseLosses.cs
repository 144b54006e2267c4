using System.Numerics.Tensors;
using OrleansMl.Contracts.Federated;
using static System.FormattableString;

namespace OrleansMl.Client.Federated.Training;

/// <summary>Per-example loss functions.</summary>
internal static class DenseLosses
{
    /// <summary>Computes the example's loss, and writes its gradient with respect to the outputs to <paramref name="gradient"/>.</summary>
    public static double Of(
        DenseLoss loss,
        ExampleSet examples,
        int example,
        ReadOnlySpan<float> outputs,
        Span<float> gradient
    ) =>
        loss switch
        {
            DenseLoss.Softmax => Softmax(
                ClassOf(examples, example, outputs.Length),
                outputs,
                gradient
            ),
            DenseLoss.Sigmoid => Sigmoid(ClassOf(examples, example, 2), outputs, gradient),
            _ => Squared(examples, example, outputs, gradient),
        };

    /// <summary>Whether the outputs predict the correct class.</summary>
    public static bool IsRight(DenseLoss loss, ReadOnlySpan<float> outputs, int expected) =>
        loss == DenseLoss.Sigmoid
            ? outputs[0] > 0 == (expected == 1)
            : TensorPrimitives.IndexOfMax(outputs) == expected;

    private static double Softmax(int expected, ReadOnlySpan<float> outputs, Span<float> gradient)
    {
        // Subtract the maximum to avoid overflow.
        var largest = TensorPrimitives.Max(outputs);
        TensorPrimitives.Subtract(outputs, largest, gradient);
        var loss = -(double)gradient[expected];
        TensorPrimitives.Exp(gradient, gradient);
        var sum = TensorPrimitives.Sum<float>(gradient);
        TensorPrimitives.Divide(gradient, sum, gradient);
        gradient[expected] -= 1;
        return loss + Math.Log(sum);
    }

    private static double Sigmoid(int expected, ReadOnlySpan<float> outputs, Span<float> gradient)
    {
        double output = outputs[0];
        gradient[0] = (float)(1 / (1 + Math.Exp(-output)) - expected);
        return Math.Max(output, 0) - output * expected + Math.Log(1 + Math.Exp(-Math.Abs(output)));
    }

    // Mean over the outputs, matching the cluster's trainer.
    private static double Squared(
        ExampleSet examples,
        int example,
        ReadOnlySpan<float> outputs,
        Span<float> gradient
    )
    {
        if (examples.Outputs != outputs.Length)
            throw new ArgumentException(
                Invariant(
                    $"The examples have {examples.Outputs} target values each, but the model returns {outputs.Length} values per example."
                ),
                nameof(examples)
            );
        TensorPrimitives.Subtract(outputs, examples.TargetsOf(example), gradient);
        var loss = (double)TensorPrimitives.SumOfSquares<float>(gradient) / outputs.Length;
        TensorPrimitives.Multiply(gradient, 2f / outputs.Length, gradient);
        return loss;
    }

    private static int ClassOf(ExampleSet examples, int example, int classes)
    {
        if (examples.Outputs != 0)
            throw new ArgumentException(
                "The model is a classifier, but the examples have numeric targets.",
                nameof(examples)
            );
        var expected = examples.ClassOf(example);
        return (uint)expected < (uint)classes
            ? expected
            : throw new ArgumentException(
                Invariant(
                    $"Example {example} has the class {expected}, but the model's classes are 0 to {classes - 1}."
                ),
                nameof(examples)
            );
    }
}
