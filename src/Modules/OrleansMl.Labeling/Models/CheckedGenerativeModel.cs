namespace OrleansMl.Labeling.Models;

/// <summary>A generative model that counts correlated functions as one, with the result of testing its assumptions.</summary>
/// <param name="Weights">The fitted model.</param>
/// <param name="Correlated">The correlated functions, most correlated first.</param>
/// <param name="Objection">Why the model cannot be trusted on these votes; null if it can.</param>
internal sealed record CheckedGenerativeModel(
    VoteWeights Weights,
    IReadOnlyList<FunctionCorrelation> Correlated,
    string? Objection
)
{
    private const double DuplicateCorrelation = 0.7;
    private const double ResidualCorrelation = 0.25;
    private const double MaxMisfit = 0.02;

    public static CheckedGenerativeModel Fit(
        VoteFeatures features,
        int[][] sample,
        CancellationToken cancellationToken
    )
    {
        // Near-duplicates come first: the model would mistake their shared vote for the class, and then find them independent.
        var pairs = new VotePairs(features, sample);
        var correlated = pairs.Correlations(null, DuplicateCorrelation).ToList();
        var model = FitGroups();

        var duplicates = correlated.Count;
        correlated =
        [
            .. correlated.UnionBy(pairs.Correlations(model, ResidualCorrelation), c =>
                (c.First, c.Second)
            ),
        ];
        if (correlated.Count > duplicates)
            model = FitGroups();

        var (tested, misfit) = pairs.Misfit(model, Groups(features.Functions, correlated));
        var objection = (
            tested < Math.Max(3, features.Count),
            misfit > MaxMisfit,
            model.MatchesVotes
        ) switch
        {
            (true, _, _) =>
                "the functions overlap too little to estimate their accuracies from the votes",
            (_, true, _) =>
                "the functions are not independent within a class, which the generative model assumes",
            (_, _, false) =>
                "the generative model rates too many of the functions as worse than random guessing",
            _ => null,
        };
        return new(model.Weights, [.. correlated.OrderByDescending(c => c.Correlation)], objection);

        GenerativeModel FitGroups()
        {
            var groups = Groups(features.Functions, correlated);
            var sizes = groups.CountBy(group => group).ToDictionary();
            double[] influence = [.. groups.Select(group => 1.0 / sizes[group])];
            return GenerativeModel.Fit(features, sample, influence, cancellationToken);
        }
    }

    /// <summary>Gives functions the same number if a chain of correlations connects them.</summary>
    private static int[] Groups(int functions, List<FunctionCorrelation> correlated)
    {
        int[] groups = [.. Enumerable.Range(0, functions)];
        foreach (var (first, second, _) in correlated)
            groups.AsSpan().Replace(groups[second], groups[first]);
        return groups;
    }
}
