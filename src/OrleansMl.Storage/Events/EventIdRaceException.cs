namespace OrleansMl.Storage.Events;

/// <summary>
/// Another writer appended the same event ID, with a different key, between this transaction's check and its write. The retried transaction
/// sees the duplicate.
/// </summary>
internal sealed class EventIdRaceException()
    : Exception("An event with the same ID was appended concurrently.");
