namespace OrleansMl.Client;

/// <summary>How far a failed call progressed, which determines whether it can be retried.</summary>
internal enum CallFailure
{
    /// <summary>Rejected permanently: a retry gets the same response.</summary>
    Refused = 0,

    /// <summary>The request was never sent.</summary>
    NotSent = 1,

    /// <summary>Rejected temporarily, before any work was done.</summary>
    Busy = 2,

    /// <summary>The server reported that it is unavailable; the call may have been partly executed.</summary>
    Away = 3,

    /// <summary>Sent without a response; the call may have been executed.</summary>
    Lost = 4,
}
