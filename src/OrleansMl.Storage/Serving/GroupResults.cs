namespace OrleansMl.Storage.Serving;

internal static class GroupResults
{
    /// <summary>Divides the results of several requests' items among the requests.</summary>
    public static T[][] Split<T>(T[] results, IEnumerable<int> counts)
    {
        var end = 0;
        return [.. counts.Select(count => results[end..(end += count)])];
    }
}
