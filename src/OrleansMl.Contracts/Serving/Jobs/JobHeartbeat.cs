namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>A silo's report on its jobs, sent about once per second.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.JobHeartbeat")]
public sealed record JobHeartbeat
{
    /// <summary>The silo's name.</summary>
    [Id(0)]
    public required string Silo { get; init; }

    /// <summary>The number of jobs that the silo can run concurrently, or 0 if the silo accepts no more jobs.</summary>
    [Id(1)]
    public required int Slots { get; init; }

    /// <summary>The IDs of the jobs that the silo is running.</summary>
    [Id(2)]
    public IReadOnlyList<string> Running { get; init; } = [];
}
