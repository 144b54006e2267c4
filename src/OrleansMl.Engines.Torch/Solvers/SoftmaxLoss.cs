using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>The multiclass cross-entropy, with one score per class.</summary>
/// <param name="classes">The number of classes.</param>
/// <param name="shares">Returns the weight that a row gives to each class.</param>
/// <param name="totals">Returns the sum of those weights.</param>
internal sealed class SoftmaxLoss(int classes, Func<int, double[]> shares, Func<int, double> totals)
    : RowLoss
{
    public override int Outputs => classes;

    /// <summary>Returns the weight that a row gives to each class. It is valid until the next call of any method.</summary>
    public ReadOnlySpan<double> TargetOf(int row) => shares(row);

    /// <summary>Returns the sum of <see cref="TargetOf"/>.</summary>
    public double WeightOf(int row) => totals(row);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override double LossAndGradient(int row, Span<double> scores, Span<double> state)
    {
        var largest = scores[0];
        foreach (var score in scores)
            largest = double.MaxNative(largest, score);

        var sum = 0.0;
        for (var k = 0; k < scores.Length; k++)
        {
            state[k] = Math.Exp(scores[k] - largest);
            sum += state[k];
        }

        var share = shares(row);
        var total = totals(row);
        var normalizer = largest + Math.Log(sum);
        var loss = 0.0;
        for (var k = 0; k < scores.Length; k++)
        {
            if (share[k] != 0)
                loss += share[k] * (normalizer - scores[k]);
            state[k] /= sum;
            scores[k] = (total * state[k]) - share[k];
        }
        return loss;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void HessianVectorProduct(
        int row,
        Span<double> change,
        ReadOnlySpan<double> state
    )
    {
        var total = totals(row);
        var whole = change.Length - (change.Length % Kernels.Lanes);
        var mean = Kernels.Dot(change[..whole], state);
        for (var k = whole; k < change.Length; k++)
            mean += state[k] * change[k];

        for (var k = 0; k < whole; k += Kernels.Lanes)
        {
            var centered = Vector512.Create<double>(change[k..]) - Vector512.Create(mean);
            (total * Vector512.Create(state[k..]) * centered).CopyTo(change[k..]);
        }
        for (var k = whole; k < change.Length; k++)
            change[k] = total * state[k] * (change[k] - mean);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void AddCurvature(int row, ReadOnlySpan<double> state, Span<double> sums)
    {
        var total = totals(row);
        for (var k = 0; k < sums.Length; k++)
            sums[k] += total * state[k] * (1 - state[k]);
    }
}
