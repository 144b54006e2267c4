namespace OrleansMl.Federated.Core;

/// <summary>Stores one row per device and keeps none in memory.</summary>
public interface IDeviceRegistry
{
    /// <summary>Adds a device, or updates the last-seen date and labels of the one with this secret. A forgotten device is returned unchanged.</summary>
    /// <param name="secretHash">The first 16 bytes of the secret's SHA-256.</param>
    /// <exception cref="Contracts.OverloadedException">The labels would exceed the limit on distinct label sets.</exception>
    Task<DeviceRow> RegisterAsync(
        ReadOnlyMemory<byte> secretHash,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    );

    /// <summary>Performs <see cref="RegisterAsync"/> for up to 10,000 devices with the same labels. Results are in input order.</summary>
    /// <exception cref="Contracts.OverloadedException">The labels would exceed the limit on distinct label sets.</exception>
    Task<IReadOnlyList<DeviceRow>> RegisterManyAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> secretHashes,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a device, or null if it does not exist.</summary>
    Task<DeviceRow?> FindAsync(long number, CancellationToken cancellationToken);

    Task<IReadOnlyList<LabelSet>> ListLabelSetsAsync(CancellationToken cancellationToken);

    /// <summary>Returns the highest device number, or 0 if there are no devices.</summary>
    Task<long> GetHighestNumberAsync(CancellationToken cancellationToken);

    /// <summary>Returns those of some device numbers that belong to active, eligible devices, in their given order.</summary>
    Task<IReadOnlyList<long>> FilterEligibleAsync(
        CohortDraw draw,
        IReadOnlyList<long> numbers,
        CancellationToken cancellationToken
    );

    /// <summary>Counts the active devices in the given label sets (null for all) that are not silent. The count may be a minute old.</summary>
    Task<long> CountAsync(IReadOnlyList<int>? labelSets, CancellationToken cancellationToken);

    /// <summary>Counts the active, eligible devices. Not cached: reads all devices.</summary>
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

    /// <summary>Marks devices as seen, adds their rejection and byte counts, and quarantines active devices with too many rejections.</summary>
    Task ReportAsync(IReadOnlyList<DeviceReport> reports, CancellationToken cancellationToken);

    /// <summary>Changes whether a device may take part; for a forgotten one, once it rejoins.</summary>
    /// <exception cref="Contracts.NotFoundException">No such device.</exception>
    Task SetStatusAsync(long number, DeviceStatus status, CancellationToken cancellationToken);

    /// <summary>Numbers of devices that are quarantined or blocked, newest first.</summary>
    Task<IReadOnlyList<long>> ListBarredAsync(int limit, CancellationToken cancellationToken);

    /// <summary>
    /// Erases a device's labels, history and updates. It keeps its hash, number, project, reputation and privacy spending, so that rejoining
    /// evades no limit. Idempotent.
    /// </summary>
    /// <returns>A warning if a round in progress can no longer leave out the device's update; otherwise null.</returns>
    Task<string?> ForgetAsync(long number, CancellationToken cancellationToken);

    /// <summary>Gives a forgotten device its earlier status. Has no effect on other devices.</summary>
    Task RejoinAsync(ReadOnlyMemory<byte> secretHash, CancellationToken cancellationToken);

    /// <summary>Restarts the retention of a forgotten device that still sends requests, because its SDK would otherwise enrol it again.</summary>
    Task KeepForgottenAsync(long number, CancellationToken cancellationToken);

    /// <summary>Lists the forgotten devices that are barred, or whose retention began on or after a day.</summary>
    Task<IReadOnlyList<long>> ListForgottenAsync(
        DateTimeOffset since,
        int limit,
        CancellationToken cancellationToken
    );

    /// <summary>Erases all that is left of the forgotten devices whose retention began before a day, unless they are barred.</summary>
    Task ExpireForgottenAsync(DateTimeOffset before, CancellationToken cancellationToken);
}
