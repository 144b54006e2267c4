using OrleansMl.Contracts;

namespace OrleansMl.Storage.Events;

/// <summary>
/// A transaction inserted an event ID that the topic has: it did not look for duplicates, or another writer appended the ID meanwhile with a
/// different key. The retried transaction sees the duplicate.
/// </summary>
internal sealed class EventIdRaceException()
    : Exception("An event with the same ID was appended first.")
{
    private const int MaxRaces = 10;

    /// <summary>Runs a transaction that appends events, again for as long as it loses such a race.</summary>
    public static async Task<T> RetryAsync<T>(Func<Task<T>> transact)
    {
        for (var races = 0; ; races++)
        {
            try
            {
                return await transact();
            }
            catch (EventIdRaceException e)
            {
                if (races == MaxRaces)
                    throw new ConflictException(
                        "Publishing failed repeatedly because concurrent requests sent the same event ID with different partition keys. When you resend an event, use the same partition key.",
                        e
                    );
            }
        }
    }
}
