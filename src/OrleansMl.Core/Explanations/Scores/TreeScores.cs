using OrleansMl.Core.Explanations.Trees;

namespace OrleansMl.Core.Explanations.Scores;

/// <summary>Scores that are sums of trees: gradient boosting, random forests and single trees.</summary>
/// <param name="Trees">The trees of all scores.</param>
/// <param name="Bias">The constant term of each score.</param>
public sealed record TreeScores(IReadOnlyList<ScoreTree> Trees, double[] Bias) : ScoreLayer(Bias)
{
    /// <inheritdoc/>
    public override string Method => "tree";

    /// <inheritdoc/>
    public override int Width { get; } =
        Trees.SelectMany(tree => tree.Features).DefaultIfEmpty().Max() + 1;

    internal override long Attribute(
        int score,
        double weight,
        EncodedRows rows,
        IReadOnlyList<double[]> contributions,
        CancellationToken cancellationToken
    )
    {
        var shapley = new TreeShapley(rows.Background, rows.Players, contributions[0].Length);
        foreach (var tree in Trees.Where(tree => tree.Score == score))
        {
            cancellationToken.ThrowIfCancellationRequested();
            shapley.Add(tree, weight * Scale[score], rows.Rows, contributions);
        }
        return shapley.Steps;
    }

    private protected override void AddTerms(double[] row, double[] scores)
    {
        foreach (var tree in Trees)
            scores[tree.Score] += tree.Predict(row);
    }
}
