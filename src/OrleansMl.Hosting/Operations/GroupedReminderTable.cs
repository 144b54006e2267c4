using OrleansMl.Grains.Membership;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>Adds new reminders through the database's group commit, because every task gets one. Orleans' table does everything else.</summary>
/// <param name="relay">Null unless the silo can be suspended.</param>
internal sealed class GroupedReminderTable(
    IReminderTable table,
    IOrleansDatabase database,
    string serviceId,
    Lazy<SiloRelay>? relay
) : IReminderTable
{
    public Task<string?> UpsertRow(ReminderEntry entry) =>
        RunAsync(() => UpsertAsync(entry), peer => peer.UpsertAsync(entry, CancellationToken.None));

    public Task StartAsync(CancellationToken cancellationToken = default) =>
        table.StartAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken = default) =>
        table.StopAsync(cancellationToken);

    public Task<ReminderTableData> ReadRows(GrainId grainId) =>
        RunAsync(
            () => table.ReadRows(grainId, CancellationToken.None),
            peer => peer.ReadGrainAsync(grainId, CancellationToken.None)
        );

    public Task<ReminderTableData> ReadRows(uint begin, uint end) =>
        ReadRows(begin, end, CancellationToken.None);

    public Task<ReminderTableData> ReadRows(
        uint begin,
        uint end,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            () => table.ReadRows(begin, end, cancellationToken),
            peer => peer.ReadRangeAsync(begin, end, cancellationToken)
        );

    public Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName) =>
        RunAsync(
            () => table.ReadRow(grainId, reminderName, CancellationToken.None),
            peer => peer.ReadAsync(grainId, reminderName, CancellationToken.None)
        );

    public Task<bool> RemoveRow(GrainId grainId, string reminderName, string eTag) =>
        RunAsync(
            () =>
                database.ConfirmAsync(() =>
                    table.RemoveRow(grainId, reminderName, eTag, CancellationToken.None)
                ),
            peer => peer.RemoveAsync(grainId, reminderName, eTag, CancellationToken.None)
        );

    public Task TestOnlyClearTable() => table.TestOnlyClearTable(CancellationToken.None);

    private async Task<string?> UpsertAsync(ReminderEntry entry) =>
        await database.TryAddReminderAsync(
            serviceId,
            entry.GrainId,
            entry.ReminderName,
            entry.StartAt,
            entry.Period
        ) ?? await database.ConfirmAsync(() => table.UpsertRow(entry, CancellationToken.None));

    private Task<T> RunAsync<T>(Func<Task<T>> here, Func<IRelayService, Task<T>> elsewhere) =>
        relay?.Value.RunAsync(here, elsewhere) ?? here();
}
