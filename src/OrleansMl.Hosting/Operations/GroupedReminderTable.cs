using OrleansMl.Storage.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>Adds new reminders through the database's group commit, because every task gets one. Orleans' table does everything else.</summary>
internal sealed class GroupedReminderTable(
    IReminderTable table,
    IOrleansDatabase database,
    string serviceId
) : IReminderTable
{
    public async Task<string?> UpsertRow(ReminderEntry entry) =>
        await database.TryAddReminderAsync(
            serviceId,
            entry.GrainId,
            entry.ReminderName,
            entry.StartAt,
            entry.Period
        ) ?? await table.UpsertRow(entry, CancellationToken.None);

    public Task StartAsync(CancellationToken cancellationToken = default) =>
        table.StartAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken = default) =>
        table.StopAsync(cancellationToken);

    public Task<ReminderTableData> ReadRows(GrainId grainId) =>
        table.ReadRows(grainId, CancellationToken.None);

    public Task<ReminderTableData> ReadRows(uint begin, uint end) =>
        table.ReadRows(begin, end, CancellationToken.None);

    public Task<ReminderTableData> ReadRows(
        uint begin,
        uint end,
        CancellationToken cancellationToken
    ) => table.ReadRows(begin, end, cancellationToken);

    public Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName) =>
        table.ReadRow(grainId, reminderName, CancellationToken.None);

    public Task<bool> RemoveRow(GrainId grainId, string reminderName, string eTag) =>
        table.RemoveRow(grainId, reminderName, eTag, CancellationToken.None);

    public Task TestOnlyClearTable() => table.TestOnlyClearTable(CancellationToken.None);
}
