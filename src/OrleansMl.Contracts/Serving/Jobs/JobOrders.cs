namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>The scoring jobs that a silo must start and stop.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.JobOrders")]
public sealed record JobOrders
{
    /// <summary>The jobs to start.</summary>
    [Id(0)]
    public IReadOnlyList<string> Start { get; init; } = [];

    /// <summary>The jobs to stop because they were cancelled or reassigned to another silo.</summary>
    [Id(1)]
    public IReadOnlyList<string> Stop { get; init; } = [];
}
