namespace OrleansMl.Core.Training.Validation;

/// <summary>Carries what was tuned on a sample over to all rows.</summary>
public static class SampleScaling
{
    /// <summary>More rows support more trees before they overfit. On public tables, the best number grew with a power of the rows between 0.8 and 1; a weaker signal runs out sooner.</summary>
    private const double RoundsExponent = 0.75;

    /// <summary>Returns the boosting rounds for a multiple of the rows on which early stopping chose <paramref name="rounds"/>.</summary>
    public static double Rounds(double rounds, double rowsFactor, int maxRounds) =>
        Math.Min(maxRounds, rounds * Math.Pow(rowsFactor, RoundsExponent));
}
