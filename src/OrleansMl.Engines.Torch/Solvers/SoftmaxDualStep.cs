using System.Runtime.CompilerServices;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>Maximizes the dual of the softmax loss over one row's variables, which are its probabilities times its weight.</summary>
/// <remarks>
/// This is the coordinate step of <see cref="DualAscent"/>. It has no closed form, but its optimality conditions couple the classes only
/// through one normalizing shift. Given the shift, each variable is a value of the Wright omega function. Newton's method in one dimension then
/// finds the shift at which the variables add up to the row's weight.
/// </remarks>
internal static class SoftmaxDualStep
{
    private const int MaxIterations = 50;
    private const double Tolerance = 1e-4;
    private const int OmegaIterations = 3;

    /// <summary>Below this argument, the first estimate of ω has four correct digits.</summary>
    private const double SmallArgument = -4;

    /// <summary>Finds the variables with <c>next = total × softmax(scores + reach × (current − next))</c>.</summary>
    /// <param name="total">The row's weight; positive.</param>
    /// <param name="reach">How far a unit of a variable moves the row's own score: its squared length over the penalty.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Solve(
        ReadOnlySpan<double> scores,
        ReadOnlySpan<double> current,
        double total,
        double reach,
        Span<double> next
    )
    {
        var largest = double.NegativeInfinity;
        for (var k = 0; k < next.Length; k++)
            largest = Math.Max(largest, scores[k] + (reach * current[k]));

        // With u = reach × next, each u + ln u is known up to one shift. The sum of the u is convex in it, so Newton's method
        // cannot overshoot from the shift at which one class has all the weight.
        var target = reach * total;
        var shift = largest - target - Math.Log(target);
        var sum = double.PositiveInfinity;
        for (var i = 0; i < MaxIterations && sum - target > Tolerance * Math.Min(1, target); i++)
        {
            var slope = 0.0;
            sum = 0;
            for (var k = 0; k < next.Length; k++)
            {
                next[k] = Omega(scores[k] + (reach * current[k]) - shift);
                sum += next[k];
                slope += next[k] / (1 + next[k]);
            }
            shift += (sum - target) / slope;
        }

        foreach (ref var value in next)
            value *= total / sum;
    }

    /// <summary>The Wright omega function: the u with u + ln u = x.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double Omega(double x)
    {
        var u = x > 1 ? x - Math.Log(x) : Logits.Sigmoid(x);
        for (var i = 0; i < OmegaIterations && x > SmallArgument; i++)
            u *= (1 + x - Math.Log(u)) / (1 + u);
        return u;
    }
}
