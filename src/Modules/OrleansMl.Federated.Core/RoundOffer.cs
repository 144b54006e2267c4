using OrleansMl.Federated.Core.Selection;

namespace OrleansMl.Federated.Core;

/// <summary>An open round as advertised to selectors.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RoundOffer")]
public sealed record RoundOffer
{
    [Id(0)]
    public required RoundPlan Round { get; init; }

    /// <summary>The label sets that are eligible; null: all.</summary>
    [Id(1)]
    public IReadOnlyList<int>? LabelSets { get; init; }

    /// <summary>The sampled devices, packed by <see cref="DeviceNumbers"/>. Empty for first-come selection.</summary>
    [Id(2)]
    public ReadOnlyMemory<byte> Members { get; init; }

    /// <summary>The oldest base round that an update may use. Equals the current round except for buffered rounds.</summary>
    [Id(3)]
    public int Oldest { get; init; }

    /// <summary>The measured interval between round starts, or 0 if not yet known.</summary>
    [Id(4)]
    public double PeriodSeconds { get; init; }

    /// <summary>The number of eligible devices.</summary>
    [Id(5)]
    public long Population { get; init; }

    /// <summary>Excluded devices, packed by <see cref="DeviceNumbers"/>. Empty for sampled cohorts.</summary>
    [Id(6)]
    public ReadOnlyMemory<byte> Resting { get; init; }

    /// <summary>The devices that get only the places that others leave, packed by <see cref="DeviceNumbers"/>: sampled ones, or with first-come selection those that have had their turn.</summary>
    [Id(7)]
    public ReadOnlyMemory<byte> Reserves { get; init; }

    /// <summary>When the reserves may start to take places.</summary>
    [Id(8)]
    public DateTimeOffset ReservesAt { get; init; }

    /// <summary>The timetable of later rounds, or null if all devices check in for every round.</summary>
    [Id(9)]
    public RoundTimetable? Timetable { get; init; }

    /// <summary>The job's <c>cohort.deadline_seconds</c>.</summary>
    [Id(10)]
    public double DeadlineSeconds { get; init; }

    /// <summary>The job's pause between two rounds.</summary>
    [Id(11)]
    public double PauseSeconds { get; init; }

    /// <summary>Compares two offers of one round, whose label sets can only grow.</summary>
    public bool HasSameLabelSets(RoundOffer other) => LabelSets?.Count == other.LabelSets?.Count;
}
