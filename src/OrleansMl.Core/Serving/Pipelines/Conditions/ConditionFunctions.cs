using System.Numerics.Tensors;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Serving.Pipelines.Conditions;

/// <summary>The functions available in conditions. All but <c>softmax</c> and <c>abs</c> reduce a row to a scalar.</summary>
internal static class ConditionFunctions
{
    public static IReadOnlyList<string> Names { get; } =
    ["max", "min", "sum", "mean", "margin", "entropy", "argmax", "at", "softmax", "abs"];

    public static Func<ReadOnlySpan<double>, double>? OfRow(string name) =>
        name switch
        {
            "max" => static row => TensorPrimitives.Max(row),
            "min" => static row => TensorPrimitives.Min(row),
            "sum" => static row => TensorPrimitives.Sum(row),
            "mean" => static row => TensorPrimitives.Sum(row) / row.Length,
            "argmax" => static row => TensorPrimitives.IndexOfMax(row),
            "margin" => Margin,
            "entropy" => Entropy,
            _ => null,
        };

    /// <summary>Reduces each row to a scalar.</summary>
    public static double[] Reduce(
        double[] values,
        int rows,
        Func<ReadOnlySpan<double>, double> function
    )
    {
        var reduced = new double[rows];
        if (rows == 0)
            return reduced;
        var width = values.Length / rows;
        for (var row = 0; row < rows; row++)
            reduced[row] = width == 0 ? double.NaN : function(values.AsSpan(row * width, width));
        return reduced;
    }

    public static double[] Softmax(double[] values, int rows)
    {
        var result = new double[values.Length];
        if (rows == 0)
            return result;
        var width = values.Length / rows;
        for (var row = 0; row < rows && width > 0; row++)
            Logits.VectorizedSoftmax<double>(
                values.AsSpan(row * width, width),
                result.AsSpan(row * width, width)
            );
        return result;
    }

    // The largest value minus the second largest, or the value itself if there is only one.
    private static double Margin(ReadOnlySpan<double> row)
    {
        var first = double.NegativeInfinity;
        var second = double.NegativeInfinity;
        foreach (var value in row)
        {
            if (double.IsNaN(value))
                return double.NaN;
            if (value > first)
                (first, second) = (value, first);
            else if (value > second)
                second = value;
        }
        return row.Length == 1 ? first : first - second;
    }

    // In nats; a probability of 0 adds nothing.
    private static double Entropy(ReadOnlySpan<double> row)
    {
        var sum = 0.0;
        foreach (var value in row)
            sum -= value == 0 ? 0 : value * Math.Log(value);
        return sum;
    }
}
