using System.Numerics.Tensors;

namespace OrleansMl.Labeling.Models;

/// <summary>Minimizes a smooth convex function with limited-memory BFGS and a backtracking line search.</summary>
internal static class Lbfgs
{
    private const int MaxIterations = 200;
    private const int Memory = 8;
    private const double Tolerance = 1e-6;
    private const double SufficientDecrease = 1e-4;
    private const double ShortestStep = 1e-12;

    /// <summary>Returns the minimum, starting from zeros, or the last point if the iterations run out.</summary>
    /// <param name="length">The number of parameters.</param>
    /// <param name="evaluate">Returns the value at its first argument, and writes the gradient to its second.</param>
    public static (double[] Point, bool ReachedLimit) Minimize(
        int length,
        Func<double[], double[], double> evaluate,
        CancellationToken cancellationToken
    )
    {
        var point = new double[length];
        var gradient = new double[length];
        var value = evaluate(point, gradient);
        var history = new List<(double[] Step, double[] Change)>();
        for (var iteration = 0; iteration < MaxIterations; iteration++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var direction = Direction(gradient, history);
            var slope = TensorPrimitives.Dot<double>(direction, gradient);
            var next = new double[length];
            var nextGradient = new double[length];
            var nextValue = value;
            for (var step = 1.0; step > ShortestStep; step /= 2)
            {
                TensorPrimitives.MultiplyAdd<double>(direction, -step, point, next);
                nextValue = evaluate(next, nextGradient);
                if (nextValue <= value - (SufficientDecrease * step * slope))
                    break;
            }
            if (value - nextValue <= Tolerance * Math.Max(1, value))
                return (nextValue < value ? next : point, ReachedLimit: false);

            // The old arrays become the differences.
            TensorPrimitives.Subtract<double>(next, point, point);
            TensorPrimitives.Subtract<double>(nextGradient, gradient, gradient);
            history = [.. history.TakeLast(Memory - 1), (point, gradient)];
            point = next;
            gradient = nextGradient;
            value = nextValue;
        }
        return (point, ReachedLimit: true);
    }

    private static double[] Direction(
        double[] gradient,
        List<(double[] Step, double[] Change)> history
    )
    {
        double[] direction = [.. gradient];
        var factors = new double[history.Count];
        for (var i = history.Count - 1; i >= 0; i--)
        {
            var (step, change) = history[i];
            factors[i] = Dot(step, direction) / Dot(step, change);
            TensorPrimitives.MultiplyAdd<double>(change, -factors[i], direction, direction);
        }

        var scale = history is [.., var last]
            ? Dot(last.Step, last.Change) / Dot(last.Change, last.Change)
            : 1 / Math.Max(1, Math.Sqrt(Dot(gradient, gradient)));
        TensorPrimitives.Multiply<double>(direction, scale, direction);

        for (var i = 0; i < history.Count; i++)
        {
            var (step, change) = history[i];
            var correction = factors[i] - (Dot(change, direction) / Dot(step, change));
            TensorPrimitives.MultiplyAdd<double>(step, correction, direction, direction);
        }
        return direction;
    }

    private static double Dot(double[] a, double[] b) => TensorPrimitives.Dot<double>(a, b);
}
