namespace OrleansMl.Federated.Core.Selection;

/// <summary>When a job that samples a small part of its devices expects them. Only silos may see it, because its key decides the draws.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RoundTimetable")]
public sealed record RoundTimetable
{
    /// <summary>The key of the job's <see cref="CohortLottery"/>.</summary>
    [Id(0)]
    public required ReadOnlyMemory<byte> Key { get; init; }

    [Id(1)]
    public required double Rate { get; init; }

    /// <summary>The number of the next round's draw.</summary>
    [Id(2)]
    public required long NextDraw { get; init; }

    /// <summary>When the devices of the next draw are due. Its round may open earlier, but gives them its full time from then on.</summary>
    [Id(3)]
    public required DateTimeOffset NextDueAt { get; init; }

    /// <summary>The time between two draws, which is enough for a round that runs until its deadline.</summary>
    [Id(4)]
    public required TimeSpan Period { get; init; }
}
