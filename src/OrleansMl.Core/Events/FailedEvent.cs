namespace OrleansMl.Core.Events;

/// <summary>An event that failed permanently.</summary>
/// <param name="Tries">The number of failed attempts.</param>
/// <param name="Error">The last attempt's error.</param>
public sealed record FailedEvent(LoggedEvent Event, int Tries, string Error);
