namespace OrleansMl.Core.Features.Segments;

/// <summary>Compares feature files by their events, because releases lay out the same events differently.</summary>
public static class FileComparison
{
    /// <summary>Checks whether a file has exactly the keys, events and corrections of one that was written later.</summary>
    public static bool HaveSameEvents(IFeatureFile earlier, IFeatureFile later)
    {
        ArgumentNullException.ThrowIfNull(earlier);
        ArgumentNullException.ThrowIfNull(later);
        if (
            earlier.Layout.HasKnown != later.Layout.HasKnown
            || !earlier.Layout.Kinds.SequenceEqual(later.Layout.Kinds)
        )
            return false;

        var keys = 0L;
        foreach (var (hash, position) in earlier.ListKeys())
        {
            var block = earlier.BlockAt(position);
            var found = later.Find(hash, block.Key);
            if (found == 0 || !block.HasEventsOf(later.BlockAt(found)))
                return false;

            keys++;
        }
        return keys == later.ListKeys().LongCount();
    }
}
