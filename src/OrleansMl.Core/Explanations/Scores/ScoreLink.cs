using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Explanations.Scores;

/// <summary>
/// How a layer's raw scores become the served output. Converters write this step in many ways, so it is not read from the graph:
/// the link that reproduces the served values is chosen, which also proves that the layer was read correctly.
/// </summary>
/// <param name="Scale">The scale of the explained score, for people.</param>
/// <param name="Apply">Turns a row's raw scores into its served values.</param>
/// <param name="Terms">For an element of the served output: the raw scores, with their signs, whose sum is explained.</param>
internal sealed record ScoreLink(
    string Scale,
    Func<double[], double[]> Apply,
    Func<int, (int Score, double Sign)[]> Terms
)
{
    /// <summary>Served models compute in 32-bit floats, and sum thousands of trees in them.</summary>
    private const double Tolerance = 2e-4;

    /// <summary>Returns the link that reproduces the served values; null if none does.</summary>
    public static ScoreLink? Find(double[][] scores, double[][] served, bool areProbabilities)
    {
        var magnitude = areProbabilities ? 1 : served.Max(row => row.Max(Math.Abs));
        return Candidates(scores[0].Length, served[0].Length, areProbabilities)
            .Select(link => (Link: link, Error: link.LargestError(scores, served)))
            .Where(candidate => candidate.Error <= Tolerance * magnitude)
            .OrderBy(candidate => candidate.Error)
            .FirstOrDefault()
            .Link;
    }

    private double LargestError(double[][] scores, double[][] served) =>
        scores
            .SelectMany((row, i) => Apply(row).Zip(served[i], (a, b) => Math.Abs(a - b)))
            .Aggregate(0.0, Math.Max);

    private static IEnumerable<ScoreLink> Candidates(int scores, int width, bool areProbabilities)
    {
        var own = areProbabilities ? ShapScales.Probability : ShapScales.Output;
        if (width == 2 && scores <= 2)
        {
            foreach (var link in OfTwoClasses(scores, own))
                yield return link;
        }
        if (scores != width)
            yield break;

        yield return new(own, raw => raw, Own);
        yield return new(ShapScales.LogOdds, raw => Array.ConvertAll(raw, Logits.Sigmoid), Own);
        yield return new(ShapScales.Logarithm, raw => Array.ConvertAll(raw, Math.Exp), Own);
        if (width <= 2)
            yield break;

        yield return new(ShapScales.Logit, Softmax, Own);
        yield return new(ShapScales.LogOdds, raw => Normalize(raw.Select(Logits.Sigmoid)), Own);

        static (int, double)[] Own(int element) => [(element, 1)];
    }

    private static IEnumerable<ScoreLink> OfTwoClasses(int scores, string own)
    {
        // Converters put the second class's score in either position.
        for (var i = 0; i < scores; i++)
        {
            var score = i;
            yield return new(
                ShapScales.LogOdds,
                raw => Pair(Logits.Sigmoid(raw[score])),
                Signed(score)
            );
        }
        if (scores == 2)
            yield return new(
                ShapScales.LogOdds,
                raw => Pair(Logits.Sigmoid(raw[1] - raw[0])),
                element => [(element, 1), (1 - element, -1)]
            );
        else
            yield return new(own, raw => Pair(raw[0]), Signed(0)) { IsComplemented = true };

        static double[] Pair(double second) => [1 - second, second];

        static Func<int, (int, double)[]> Signed(int score) =>
            element => [(score, element == 1 ? 1 : -1)];
    }

    /// <summary>Whether the first class's value is 1 minus the score, rather than its negative.</summary>
    public bool IsComplemented { get; private init; }

    /// <summary>Returns the explained score of an element of the served output.</summary>
    public double ValueOf(double[] raw, int element) =>
        Terms(element).Sum(term => term.Sign * raw[term.Score])
        + (IsComplemented && element == 0 ? 1 : 0);

    private static double[] Softmax(double[] raw)
    {
        double[] probabilities = [.. raw];
        Logits.Softmax(probabilities);
        return probabilities;
    }

    private static double[] Normalize(IEnumerable<double> values)
    {
        double[] all = [.. values];
        var sum = all.Sum();
        return Array.ConvertAll(all, value => value / sum);
    }
}
