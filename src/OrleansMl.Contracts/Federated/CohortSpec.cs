using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Federated;

/// <summary>The selection of the devices that take part in a round.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.CohortSpec")]
public sealed record CohortSpec
{
    /// <summary>
    /// Selects devices by their labels. For each label, list the values that you accept. A device must match all of these labels to be eligible. If no labels are listed, all devices are eligible.
    /// </summary>
    [Id(0)]
    [Key(
        "Selects devices by their labels. For each label, list the values that you accept. A device must match all of these labels to be eligible.",
        Unset = "every device"
    )]
    [Count(1, 50, Keys = "labels", MostEach = 1_000)]
    [Text("a label's value", 200)]
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Labels { get; init; } =
        new Dictionary<string, IReadOnlyList<string>>();

    /// <summary>How devices are chosen.</summary>
    [Id(1)]
    [Key(
        "How devices are selected: in order of arrival, by drawing a sample of fixed size, or by sampling each device independently (Poisson sampling)."
    )]
    public CohortSelection Selection { get; init; }

    /// <summary>The number of device updates that each round aims to collect, 1 or more.</summary>
    [Id(2)]
    [Key("The number of device updates that each round aims to collect.")]
    [Range(1, 10_000_000)]
    public int Size { get; init; } = 10;

    /// <summary>
    /// The probability with which each device is sampled, above 0 and at most 1. The sampling probability applies only to
    /// <see cref="CohortSelection.Poisson"/> selection.
    /// </summary>
    [Id(3)]
    [Key(
        "The probability that each device is sampled. Applies only when 'selection' is 'poisson'.",
        Unset = "none"
    )]
    [Range(0, 1, Above = true)]
    public double Rate { get; init; }

    /// <summary>
    /// Admits extra devices to a round in case some drop out. For example, with 1.3, a round that aims for 100 updates admits 130 devices.
    /// The factor must be 1 or more.
    /// </summary>
    [Id(4)]
    [Key(
        "Admits extra devices to a round in case some drop out. For example, with 1.3, a round that aims for 100 updates admits 130 devices.",
        Unset = "1.3; 1 with 'poisson', and with 'sample' in a job with 'privacy' or 'secure.ring_bits'"
    )]
    [Range(1, 100)]
    public double Overprovision { get; init; } = 1.3;

    /// <summary>The minimum number of updates for a round to succeed, 1 to <see cref="Size"/>.</summary>
    [Id(5)]
    [Key(
        "The minimum number of updates for a round to succeed; with fewer, the model is unchanged.",
        Unset = "four fifths of the size, at least 2; less, but at least 8, once devices have fallen silent"
    )]
    [Range(1, 10_000_000)]
    public int Quorum { get; init; } = 8;

    /// <summary>The maximum duration of a round.</summary>
    [Id(6)]
    [Key("The maximum duration of a round.", Name = "deadline_seconds")]
    [Range(1, 2_592_000)]
    public TimeSpan Deadline { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The delay between two rounds.</summary>
    [Id(7)]
    [Key("The delay between two rounds.", Name = "pause_seconds")]
    [Range(0, 2_592_000)]
    public TimeSpan Pause { get; init; }

    /// <summary>After a device takes part in a round, it sits out this many rounds.</summary>
    [Id(8)]
    [Key("After a device takes part in a round, it sits out this many rounds.")]
    [Range(0, 1_000)]
    public int SitOutRounds { get; init; }
}
