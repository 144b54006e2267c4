using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;

namespace OrleansMl.Grains.Membership;

/// <inheritdoc cref="IRelayService"/>
internal sealed class RelayService(
    GrainId id,
    Silo silo,
    ILoggerFactory loggers,
    IReminderTable table,
    IServiceProvider services
) : GrainService(id, silo, loggers), IRelayService
{
    public Task<IReadOnlyList<EventReceipt>> PublishAsync(
        string topic,
        IReadOnlyList<EventMessage> events,
        CancellationToken cancellationToken
    ) =>
        services
            .GetRequiredService<IEventPublisher>()
            .PublishAsync(topic, events, cancellationToken);

    public Task<string?> UpsertAsync(ReminderEntry entry, CancellationToken cancellationToken) =>
        table.UpsertRow(entry, cancellationToken);

    public Task<bool> RemoveAsync(
        GrainId grain,
        string name,
        string eTag,
        CancellationToken cancellationToken
    ) => table.RemoveRow(grain, name, eTag, cancellationToken);

    public Task<ReminderEntry?> ReadAsync(
        GrainId grain,
        string name,
        CancellationToken cancellationToken
    ) => table.ReadRow(grain, name, cancellationToken);

    public Task<ReminderTableData> ReadGrainAsync(
        GrainId grain,
        CancellationToken cancellationToken
    ) => table.ReadRows(grain, cancellationToken);

    public Task<ReminderTableData> ReadRangeAsync(
        uint begin,
        uint until,
        CancellationToken cancellationToken
    ) => table.ReadRows(begin, until, cancellationToken);
}
