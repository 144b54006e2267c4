namespace OrleansMl.Services.Membership;

/// <summary>The state of one silo's own links. It holds durations, because the silos' clocks may differ.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LinkReport")]
internal sealed record LinkReport
{
    /// <summary>How long the database has been responding; zero unless it responded just now.</summary>
    [Id(0)]
    public TimeSpan DatabaseUp { get; init; }

    /// <summary>How long the database has not responded; zero unless several probes have failed.</summary>
    [Id(1)]
    public TimeSpan DatabaseDown { get; init; }

    /// <summary>The silos that responded just now. Only a witness needs them, so the list is empty unless <see cref="KnowsOfFault"/>.</summary>
    [Id(2)]
    public IReadOnlyList<SiloAddress> Reached { get; init; } = [];

    /// <summary>The silos that missed several probes, each with the time since its last response.</summary>
    [Id(3)]
    public IReadOnlyDictionary<SiloAddress, TimeSpan> Unreachable { get; init; } =
        new Dictionary<SiloAddress, TimeSpan>();

    /// <summary>One more than the number of times that the silo has resumed. Zero if it must be declared dead instead of suspended.</summary>
    [Id(4)]
    public int Epoch { get; init; }

    /// <summary>The silos that this silo knows at first hand to be suspended, possibly itself, each with its epoch.</summary>
    [Id(5)]
    public IReadOnlyDictionary<SiloAddress, int>? Suspended { get; init; }

    /// <summary>Whether a response on one of the silo's own links is overdue, or it knows of a suspension.</summary>
    [Id(6)]
    public bool SuspectsFault { get; init; }

    /// <summary>Whether this silo, or one that responded to it just now, <see cref="ShowsFault"/>. It is passed on no further, so it cannot sustain itself.</summary>
    [Id(7)]
    public bool KnowsOfFault { get; init; }

    /// <summary>Whether the silo's database link keeps breaking. Other silos can miss a break that shows only between two of their probes.</summary>
    [Id(8)]
    public bool IsDatabaseFlapping { get; init; }

    /// <summary>Whether the silo's database link was broken so recently that pooled connections may still be stuck.</summary>
    [Id(9)]
    public bool IsReconnecting { get; init; }

    /// <summary>Like <see cref="SuspectsFault"/>, but also if probes have failed before a response was overdue.</summary>
    public bool ShowsFault =>
        SuspectsFault || DatabaseDown > TimeSpan.Zero || Unreachable.Count > 0;
}
