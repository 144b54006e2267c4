namespace OrleansMl.Core.Federated;

/// <summary>The devices: a row each, and nothing in memory.</summary>
public interface IDeviceRegistry
{
    /// <summary>Adds a device, or finds the one with this secret, which is seen today and has these labels from now on.</summary>
    /// <param name="secretHash">The first 16 bytes of the secret's SHA-256.</param>
    /// <param name="labels">Its labels.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="Contracts.OverloadedException">The labels would be one set too many.</exception>
    Task<DeviceRow> RegisterAsync(
        ReadOnlyMemory<byte> secretHash,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    );

    /// <summary>As <see cref="RegisterAsync"/> for up to 10,000 devices of the same labels; answers in their order.</summary>
    /// <exception cref="Contracts.OverloadedException">The labels would be one set too many.</exception>
    Task<IReadOnlyList<DeviceRow>> RegisterManyAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> secretHashes,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    );

    /// <summary>A device; null when there is none of this number.</summary>
    Task<DeviceRow?> FindAsync(long number, CancellationToken cancellationToken);

    /// <summary>All label sets.</summary>
    Task<IReadOnlyList<LabelSet>> ListLabelSetsAsync(CancellationToken cancellationToken);

    /// <summary>Draws active devices, each with the same chance; their numbers, sorted. Fewer when there are fewer.</summary>
    Task<IReadOnlyList<long>> SampleAsync(CohortDraw draw, CancellationToken cancellationToken);

    /// <summary>Active devices of these label sets (null: all); may be a minute old.</summary>
    Task<long> CountAsync(IReadOnlyList<int>? labelSets, CancellationToken cancellationToken);

    /// <summary>Counts the devices that <see cref="SampleAsync"/> could return, ignoring the draw's count and seed. Not cached: reads all devices.</summary>
    Task<long> CountEligibleAsync(CohortDraw draw, CancellationToken cancellationToken);

    /// <summary>
    /// Atomically adds a round's cost to what its devices have spent, and skips the devices that cannot afford it. Returns the sorted
    /// numbers of the devices that hold a reservation for the round. Idempotent.
    /// </summary>
    Task<IReadOnlyList<long>> ReserveAsync(
        BudgetReservation reservation,
        CancellationToken cancellationToken
    );

    /// <summary>Ends a job's reservations up to and including a round. They are refunded, or else stay spent. Idempotent.</summary>
    Task EndReservationsAsync(
        string job,
        int lastRound,
        bool refund,
        CancellationToken cancellationToken
    );

    /// <summary>Adds refusals and bytes. An active device that was refused too often is quarantined with it.</summary>
    Task ReportAsync(IReadOnlyList<DeviceReport> reports, CancellationToken cancellationToken);

    /// <summary>Changes whether a device may take part.</summary>
    /// <exception cref="Contracts.NotFoundException">No such device.</exception>
    Task SetStatusAsync(long number, DeviceStatus status, CancellationToken cancellationToken);

    /// <summary>Numbers of devices that are quarantined or blocked, newest first.</summary>
    Task<IReadOnlyList<long>> ListBarredAsync(int limit, CancellationToken cancellationToken);
}
