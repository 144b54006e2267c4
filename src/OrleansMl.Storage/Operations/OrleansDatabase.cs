using System.Data.Common;
using Orleans.Storage;
using OrleansMl.Storage.Operations.Failovers;

namespace OrleansMl.Storage.Operations;

/// <inheritdoc cref="IOrleansDatabase"/>
internal sealed class OrleansDatabase(
    Database database,
    DatabaseRetry retry,
    DatabaseRetry membershipRetry
) : IOrleansDatabase, IDisposable
{
    public string Invariant => database.Invariant;

    public DbDataSource DataSource { get; } = new RetryingDataSource(database, retry);

    public DbDataSource MembershipDataSource { get; } =
        new RetryingDataSource(database.Reserved, membershipRetry);

    public IVersionedGrainStorage GroupWrites(
        IGrainStorage provider,
        IGrainStorageSerializer serializer,
        string serviceId
    ) =>
        new GroupedGrainStorage(
            database.Commits is { } ledger ? new ConfirmedGrainStorage(provider, ledger) : provider,
            database,
            serializer,
            serviceId
        );

    public async Task<T> ConfirmAsync<T>(Func<Task<T>> write)
    {
        Task<T>? writing = null;
        await CommitWatch.RunAsync(database.Commits, () => writing = write());
        return await writing!;
    }

    public async Task<string?> TryAddReminderAsync(
        string serviceId,
        GrainId grain,
        string name,
        DateTime start,
        TimeSpan period
    )
    {
        var added = await database.Grouped.TryRunAsync(
            "INSERT INTO OrleansRemindersTable (ServiceId, GrainId, ReminderName, GrainHash, StartTime, Period, Version) VALUES (@service, @grain, @name, @hash, @start, @period, 0) ON CONFLICT DO NOTHING",
            CancellationToken.None,
            ("service", serviceId),
            ("grain", grain.ToString()),
            ("name", name),
            ("hash", (int)grain.GetUniformHashCode()),
            ("start", DateTime.SpecifyKind(start, DateTimeKind.Utc)),
            ("period", (long)period.TotalMilliseconds)
        );
        return added == 1 ? "0" : null;
    }

    public void Dispose()
    {
        DataSource.Dispose();
        MembershipDataSource.Dispose();
    }
}
