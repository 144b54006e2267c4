using Orleans.Services;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Grains.Membership;

/// <summary>A per-silo grain service that accesses the database for a suspended silo.</summary>
[Alias("oml.IRelayService")]
public interface IRelayService : IGrainService
{
    [Alias("Publish")]
    Task<IReadOnlyList<EventReceipt>> PublishAsync(
        string topic,
        IReadOnlyList<EventMessage> events,
        CancellationToken cancellationToken
    );

    [Alias("Upsert")]
    Task<string?> UpsertAsync(ReminderEntry entry, CancellationToken cancellationToken);

    [Alias("Remove")]
    Task<bool> RemoveAsync(
        GrainId grain,
        string name,
        string eTag,
        CancellationToken cancellationToken
    );

    [Alias("Read")]
    Task<ReminderEntry?> ReadAsync(GrainId grain, string name, CancellationToken cancellationToken);

    [Alias("ReadGrain")]
    Task<ReminderTableData> ReadGrainAsync(GrainId grain, CancellationToken cancellationToken);

    [Alias("ReadRange")]
    Task<ReminderTableData> ReadRangeAsync(
        uint begin,
        uint until,
        CancellationToken cancellationToken
    );
}
