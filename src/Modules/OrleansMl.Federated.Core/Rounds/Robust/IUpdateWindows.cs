namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>Windowed access to a round's individual updates. They are sorted by device, so indices are the same in every run. Reads may be concurrent.</summary>
public interface IUpdateWindows
{
    /// <summary>The number of updates.</summary>
    int Count { get; }

    /// <summary>Elements per update.</summary>
    long Elements { get; }

    /// <summary>Reads a window of an update: <c>local − base</c>, all finite.</summary>
    /// <param name="update">From 0 to below <see cref="Count"/>.</param>
    /// <param name="offset">The window's first element.</param>
    /// <param name="into">The destination, which is filled completely.</param>
    void Read(int update, long offset, Span<float> into);
}
