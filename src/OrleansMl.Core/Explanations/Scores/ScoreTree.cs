using OrleansMl.Core.Training.Trees;

namespace OrleansMl.Core.Explanations.Scores;

/// <summary>A tree of a model file, with its leaves' values for one score.</summary>
/// <param name="Score">The score that it adds to.</param>
/// <param name="Features">The feature that each decision tests.</param>
/// <param name="Splits">The test of each decision.</param>
/// <param name="Left">Each decision's child for the rows that pass.</param>
/// <param name="Right">Each decision's child for the other rows.</param>
/// <param name="Leaves">The values of the leaves.</param>
public sealed record ScoreTree(
    int Score,
    int[] Features,
    Split[] Splits,
    int[] Left,
    int[] Right,
    double[] Leaves
) : ISplitTree
{
    /// <inheritdoc/>
    public bool GoesLeft(int decision, double value) => Splits[decision].Passes(value);

    /// <summary>Returns the value of a row's leaf.</summary>
    public double Predict(ReadOnlySpan<double> row)
    {
        var node = Features.Length == 0 ? ~0 : 0;
        while (node >= 0)
            node = GoesLeft(node, row[Features[node]]) ? Left[node] : Right[node];
        return Leaves[~node];
    }
}
