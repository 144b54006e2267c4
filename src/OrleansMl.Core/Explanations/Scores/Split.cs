namespace OrleansMl.Core.Explanations.Scores;

/// <summary>The test of one decision in a tree.</summary>
/// <param name="Test">The comparison.</param>
/// <param name="Threshold">The value to compare with.</param>
/// <param name="MissingPasses">Whether NaN passes.</param>
/// <param name="Categories">For <see cref="SplitTest.Member"/>: the values that pass.</param>
public readonly record struct Split(
    SplitTest Test,
    double Threshold,
    bool MissingPasses,
    double[]? Categories = null
)
{
    /// <summary>Returns whether a value passes the test.</summary>
    public bool Passes(double value) =>
        Test switch
        {
            SplitTest.LessOrEqual => value <= Threshold,
            SplitTest.Less => value < Threshold,
            SplitTest.GreaterOrEqual => value >= Threshold,
            SplitTest.Greater => value > Threshold,
            SplitTest.Equal => value == Threshold,
            SplitTest.NotEqual => value != Threshold,
            _ => Categories.AsSpan().Contains(value),
        } || (MissingPasses && double.IsNaN(value));
}
