namespace OrleansMl.Learners.Stores;

/// <summary>A key's row, without its state.</summary>
/// <param name="Events">The number of learned events; 0 deletes the row.</param>
/// <param name="Gain">What ranks the key.</param>
/// <param name="ArrivalTicks">When a detector's latest event was published; 0 for a model.</param>
public readonly record struct StoredKey(string Key, long Events, double Gain, long ArrivalTicks)
{
    /// <summary>Whether the key is known to have no row yet, which makes storing it cheaper.</summary>
    public bool IsNew { get; init; }
}
