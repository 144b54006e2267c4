namespace OrleansMl.Updates.Secure;

/// <summary>The distribution of the number of marked devices among a device's neighbors, drawn without replacement.</summary>
internal sealed class Hypergeometric
{
    private readonly double[] _logFactorials;
    private readonly int _population;

    /// <summary>Precomputes the log factorials.</summary>
    /// <param name="population">The total number of devices.</param>
    public Hypergeometric(int population)
    {
        _population = population;
        _logFactorials = new double[population + 1];
        for (var i = 2; i <= population; i++)
            _logFactorials[i] = _logFactorials[i - 1] + Math.Log(i);
    }

    /// <summary>The smallest count that is reached with a probability of at most <paramref name="probability"/>.</summary>
    public int RarelyReached(int marked, int drawn, double probability)
    {
        double tail = 0;
        for (var count = Math.Min(marked, drawn); count >= 0; count--)
        {
            tail += Probability(marked, drawn, count);
            if (tail > probability)
                return count + 1;
        }
        return 0;
    }

    /// <summary>The probability that fewer than <paramref name="count"/> are drawn.</summary>
    public double Below(int marked, int drawn, int count)
    {
        double tail = 0;
        for (var i = Math.Max(0, marked + drawn - _population); i < count; i++)
            tail += Probability(marked, drawn, i);
        return tail;
    }

    /// <summary>Returns the natural logarithm of <paramref name="from"/> choose <paramref name="drawn"/>.</summary>
    public double LogChoices(int from, int drawn) =>
        _logFactorials[from] - _logFactorials[drawn] - _logFactorials[from - drawn];

    private double Probability(int marked, int drawn, int count) =>
        count > marked || count > drawn || drawn - count > _population - marked
            ? 0
            : Math.Exp(
                LogChoices(marked, count)
                    + LogChoices(_population - marked, drawn - count)
                    - LogChoices(_population, drawn)
            );
}
