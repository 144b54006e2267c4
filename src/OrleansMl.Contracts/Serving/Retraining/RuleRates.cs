namespace OrleansMl.Contracts.Serving.Retraining;

/// <summary>Estimates probabilities for a rule that only names a class, from the outcomes that have followed each of its predictions.</summary>
internal static class RuleRates
{
    /// <summary>Returns each class's probability. Two imagined outcomes keep it from 0: one agrees with the rule, and one is like all outcomes.</summary>
    /// <param name="counts">The outcomes by the rule's class, and then by the true one.</param>
    /// <param name="classes">The classes that can occur besides those that have.</param>
    public static Dictionary<string, double> Find(
        IReadOnlyDictionary<string, IReadOnlyDictionary<string, double>> counts,
        string predicted,
        IEnumerable<string> classes
    )
    {
        const double Unseen = 0.5;
        var rates = new Dictionary<string, double>(StringComparer.Ordinal);
        foreach (var name in classes.Append(predicted))
            rates[name] = Unseen;
        foreach (var (name, count) in counts.Values.SelectMany(each => each))
            rates[name] = rates.GetValueOrDefault(name, Unseen) + count;

        var all = rates.Values.Sum();
        var own = counts.GetValueOrDefault(predicted);
        var total = (own?.Values.Sum() ?? 0) + 2;
        foreach (var (name, count) in rates.ToList())
            rates[name] =
                ((own?.GetValueOrDefault(name) ?? 0) + (name == predicted ? 1 : 0) + (count / all))
                / total;
        return rates;
    }
}
