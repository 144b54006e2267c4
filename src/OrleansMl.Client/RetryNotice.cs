namespace OrleansMl.Client;

/// <summary>A notification that a call is about to be retried.</summary>
/// <param name="Retry">The retry number, starting at 1.</param>
/// <param name="Delay">The delay before the retry.</param>
/// <param name="Reason">The reason why the previous attempt failed.</param>
public sealed record RetryNotice(int Retry, TimeSpan Delay, string Reason);
