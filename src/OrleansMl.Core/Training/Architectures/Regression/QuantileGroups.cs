namespace OrleansMl.Core.Training.Architectures.Regression;

/// <summary>
/// Finds outputs that predict quantiles of one column. They are fitted independently and may cross, so each row's predictions are sorted.
/// Sorting never increases their total pinball loss (Chernozhukov, Fernández-Val and Galichon 2010).
/// </summary>
public static class QuantileGroups
{
    /// <summary>Returns the indices of each column's quantile outputs, from the lowest quantile to the highest, for columns with two or more.</summary>
    public static IReadOnlyList<int[]> Of(IReadOnlyList<HeadPlan> heads) =>
        [
            .. heads
                .Index()
                .Where(head => head.Item.Share is not null)
                .OrderBy(head => head.Item.Share)
                .GroupBy(head => head.Item.Column, head => head.Index)
                .Select(group => group.ToArray())
                .Where(group => group.Length > 1),
        ];
}
