namespace OrleansMl.Client;

/// <summary>How far a failed call progressed, which determines whether it can be retried.</summary>
internal enum CallFailure
{
    /// <summary>The call was rejected permanently, so a retry gets the same response.</summary>
    Refused = 0,

    /// <summary>The request was never sent.</summary>
    NotSent = 1,

    /// <summary>The call was rejected temporarily, before any work was done.</summary>
    Busy = 2,

    /// <summary>The server reported that it is unavailable; the call may have been partly executed.</summary>
    Away = 3,

    /// <summary>The request was sent but got no response, so the call may have been executed.</summary>
    Lost = 4,
}
