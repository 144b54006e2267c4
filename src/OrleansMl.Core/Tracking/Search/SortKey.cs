namespace OrleansMl.Core.Tracking.Search;

/// <summary>One entry of <c>order_by</c>.</summary>
/// <param name="IsAscending">Whether the smallest value comes first.</param>
public sealed record SortKey(SearchField Field, bool IsAscending)
{
    /// <summary>Compares two strings (ordinally), integers or doubles. NaN follows all numbers and null comes last, in both directions.</summary>
    public int Compare(object? left, object? right)
    {
        if (Rank(left) != 0 || Rank(right) != 0)
            return Rank(left).CompareTo(Rank(right));

        var order = left is string text
            ? string.CompareOrdinal(text, (string)right!)
            : Comparer<object>.Default.Compare(left, right);
        return IsAscending ? order : -order;
    }

    private static int Rank(object? value) =>
        value switch
        {
            null => 2,
            double.NaN => 1,
            _ => 0,
        };
}
