using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving.Pipelines;

namespace OrleansMl.Engines.Onnx.Evaluator;

/// <summary>Compares the evaluator with ONNX Runtime.</summary>
internal static class EvaluatorCheck
{
    /// <summary>The relative tolerance. Only the exponential function and the sum in a softmax round differently.</summary>
    private const double Tolerance = 1e-6;

    /// <summary>Near the smallest normal float, ONNX Runtime's exponential functions underflow early.</summary>
    private const double Underflow = 1e-37;

    /// <summary>Describes the first difference on the rows that the evaluator accepts; null if there is none.</summary>
    public static string? FindDifference(
        GraphEvaluator evaluator,
        IInferenceSession runtime,
        InferenceTensor[] probe
    )
    {
        var rows = Enumerable.Range(0, (int)probe[0].Shape[0]);
        var inputs = Take([
            .. rows.Where(row => evaluator.TryRun(Take([row]), [], memory: null) is not null),
        ]);
        if (evaluator.TryRun(inputs, [], memory: null) is not { } outputs)
            return "the test rows have no valid predictions";

        return runtime
            .Run(inputs, [])
            .Zip(outputs, FindDifference)
            .FirstOrDefault(difference => difference is not null);

        InferenceTensor[] Take(int[] positions) =>
            Array.ConvertAll(probe, input => TensorRows.Take(input, positions));
    }

    private static string? FindDifference(InferenceTensor expected, InferenceTensor actual)
    {
        if (!expected.Shape.SequenceEqual(actual.Shape))
            return $"the output '{expected.Name}' has another shape";
        if (expected.Data.Span.SequenceEqual(actual.Data.Span))
            return null;
        if (expected.Datatype is not ("FP32" or "FP64"))
            return $"the output '{expected.Name}' has other values";

        foreach (var (reference, value) in NumbersOf(expected).Zip(NumbersOf(actual)))
        {
            // The negated comparison also rejects NaN.
            if (!(Math.Abs(reference - value) <= (Tolerance * Math.Abs(value)) + Underflow))
                return $"the output '{expected.Name}' is {value:G9}, expected {reference:G9}";
        }
        return null;
    }

    private static double[] NumbersOf(InferenceTensor tensor) =>
        tensor.Datatype == "FP32"
            ? [.. MemoryMarshal.Cast<byte, float>(tensor.Data.Span)]
            : [.. MemoryMarshal.Cast<byte, double>(tensor.Data.Span)];
}
