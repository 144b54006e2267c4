namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>A distinct item of a user's history.</summary>
/// <param name="Age">The number of distinct times in the history after the item's newest event.</param>
/// <param name="Events">The number of distinct times at which the user took it.</param>
public readonly record struct HistoryItem<T>(T Item, int Age, int Events);
