namespace OrleansMl.Contracts.Training;

/// <summary>A silo's heartbeat to the pool, which renews the leases of the listed slots.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SiloSlotsReport")]
public sealed record SiloSlotsReport
{
    /// <summary>The silo's name.</summary>
    [Id(0)]
    public required string Silo { get; init; }

    /// <summary>A number that increases each time the silo starts. Slot leases from before the silo's latest start are no longer valid.</summary>
    [Id(1)]
    public required long Incarnation { get; init; }

    /// <summary>The silo's compute slots, except for <see cref="UnavailableSlots"/>.</summary>
    [Id(2)]
    public required IReadOnlyList<SlotReport> Slots { get; init; }

    /// <summary>Whether the silo is draining and accepts no new tasks.</summary>
    [Id(3)]
    public bool Draining { get; init; }

    /// <summary>The silo's labels.</summary>
    [Id(4)]
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The reason why the silo currently accepts no new tasks, for example a full disk; null if it accepts them.</summary>
    [Id(5)]
    public string? Problem { get; init; }

    /// <summary>The slots for tasks that run inside the silo's process, by kind. The list is empty for silos of release 0.1.0.</summary>
    [Id(6)]
    public IReadOnlyList<SlotReport> WorkSlots { get; init; } = [];

    /// <summary>The idle slots whose device is unavailable. They are kept out of <see cref="Slots"/> because release 0.2.0 would assign work to any slot listed there.</summary>
    [Id(7)]
    public IReadOnlyList<SlotReport> UnavailableSlots { get; init; } = [];
}
