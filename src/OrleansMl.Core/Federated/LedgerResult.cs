namespace OrleansMl.Core.Federated;

/// <summary>What the ledger did with an update.</summary>
public enum LedgerResult
{
    /// <summary>It counts, durably.</summary>
    Added = 0,

    /// <summary>The same content was there before, and counts once.</summary>
    Repeated = 1,

    /// <summary>Another update of this device from this base was there before.</summary>
    OtherContent = 2,

    /// <summary>The leaf takes none any more.</summary>
    Closed = 3,
}
