namespace OrleansMl.Core.Federated.Rounds.Robust;

/// <summary>
/// A round's updates for a rule that has to see them one by one, read in windows. Sorted by device, so that the same updates
/// have the same numbers in any run. Reads may come from several threads at once.
/// </summary>
public interface IUpdateWindows
{
    /// <summary>Updates.</summary>
    int Count { get; }

    /// <summary>Elements of each.</summary>
    long Elements { get; }

    /// <summary>Reads a window of an update: <c>local − base</c>, all finite.</summary>
    /// <param name="update">From 0 to below <see cref="Count"/>.</param>
    /// <param name="offset">The window's first element.</param>
    /// <param name="into">Filled whole.</param>
    void Read(int update, long offset, Span<float> into);
}
