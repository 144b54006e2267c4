using System.Runtime.CompilerServices;
using OrleansMl.Core.Numerics;
using OrleansMl.Learners.Outliers;

namespace OrleansMl.Learners.Keys;

// Measures inputs and errors as multiples of their plausible range.
internal sealed partial class MixedEffects
{
    private const double MaxMultipleOfLowest = 3;

    private double InputExcess(ReadOnlySpan<double> terms)
    {
        var excess = 0.0;
        for (var j = 1; j < Terms; j++)
            excess = double.MaxNative(excess, InputExcess(j, terms[j]));
        return excess;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private double InputExcess(int term, double value)
    {
        var distance = Math.Abs(value - Means[term]);
        if (
            !double.IsFinite(distance)
            || distance <= MinInputReach
            || ScaleWeight(term) < MinEventsToLimit
        )
            return 0;

        var reach =
            Variances[term] > 0
                ? MaxInputDeviations * Math.Sqrt(Variances[term]) * Leeway(ScaleWeight(term))
                : RobustRange.ReachOfConstant(Means[term]);
        return distance / reach;
    }

    private bool HasSentinel(ReadOnlySpan<double> terms)
    {
        for (var j = CorrectionTerms.Fixed; j < Terms; j++)
        {
            if (Sentinels.Include(terms[j]) && InputExcess(j, terms[j]) > 1)
                return true;
        }
        return false;
    }

    // With large errors, -1 is within the plausible range. Learning it would inflate the noise until -9999 is too.
    private bool IsSentinel(double target, double errorExcess) =>
        (errorExcess > 1 && Sentinels.Include(target))
        || (
            target < MaxMultipleOfLowest * LowestTarget
            && Sentinels.IsNegativeCode(target, Means[1])
        );

    private double ErrorExcess(double error, double uncertainty)
    {
        if (IsBinary || Events < MinEventsToLimit)
            return 0;

        var noise = Math.Max(Noise, MinRelativeNoise * Variances[1]);
        var reach =
            noise > 0
                ? Math.Sqrt(MaxSquaredDeviations * noise * (1 + uncertainty))
                    * Tail.Width
                    * Leeway(Weight)
                : RobustRange.ReachOfConstant(0);
        return Math.Abs(error) / reach;
    }
}
