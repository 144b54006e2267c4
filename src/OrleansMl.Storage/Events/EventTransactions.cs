using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>Runs transactions that append events, retrying on event ID races.</summary>
internal sealed class EventTransactions(Database database)
{
    private const int MaxRaces = 10;

    public async Task<T> RunAsync<T>(
        string what,
        Func<DbConnection, CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    )
    {
        for (var races = 0; ; races++)
        {
            try
            {
                return await database.TransactAsync(what, work, cancellationToken);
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
