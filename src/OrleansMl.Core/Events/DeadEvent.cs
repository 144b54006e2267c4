namespace OrleansMl.Core.Events;

/// <summary>A dead letter.</summary>
/// <param name="Tries">The number of failed attempts.</param>
/// <param name="Error">The last attempt's error.</param>
/// <param name="DeadAt">When the event was dead-lettered.</param>
/// <param name="Retrying">Whether a retry is pending.</param>
public sealed record DeadEvent(
    LoggedEvent Event,
    int Tries,
    string Error,
    DateTimeOffset DeadAt,
    bool Retrying
);
