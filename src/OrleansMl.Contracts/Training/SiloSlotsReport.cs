using System.ComponentModel;

namespace OrleansMl.Contracts.Training;

/// <summary>The heartbeat that a silo sends to the pool of compute slots. Each heartbeat renews the leases of the slots that it lists.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SiloSlotsReport")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SiloSlotsReport
{
    /// <summary>The silo's name.</summary>
    [Id(0)]
    public required string Silo { get; init; }

    /// <summary>
    /// A number that increases each time the silo starts. A restart invalidates all earlier leases on the silo's compute slots.
    /// </summary>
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

    /// <summary>The reason why the silo currently accepts no new tasks, for example a full disk. The value is null while the silo reports no problem.</summary>
    [Id(5)]
    public string? Problem { get; init; }

    /// <summary>
    /// The slots for background tasks that run inside the silo's own process. Each background-task slot serves one kind of task.
    /// </summary>
    [Id(6)]
    public IReadOnlyList<SlotReport> WorkSlots { get; init; } = [];

    /// <summary>The idle compute slots whose device is unavailable. They get no work.</summary>
    [Id(7)]
    public IReadOnlyList<SlotReport> UnavailableSlots { get; init; } = [];
}
