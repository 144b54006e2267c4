namespace OrleansMl.Federated.Core;

/// <summary>The outcome of a ledger write.</summary>
public enum LedgerResult
{
    /// <summary>The update was recorded durably.</summary>
    Added = 0,

    /// <summary>The same content was already recorded and counts once.</summary>
    Repeated = 1,

    /// <summary>A different update from this device and base round was already recorded.</summary>
    OtherContent = 2,

    /// <summary>The leaf no longer accepts updates.</summary>
    Closed = 3,
}
