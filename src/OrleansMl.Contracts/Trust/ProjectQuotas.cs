namespace OrleansMl.Contracts.Trust;

/// <summary>The limits on what a project may use. An omitted value is unlimited.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ProjectQuotas")]
public sealed record ProjectQuotas
{
    /// <summary>No limits.</summary>
    public static ProjectQuotas Unlimited { get; } = new();

    /// <summary>The maximum number of slots in use at once, by accelerator (<c>cpu</c>, <c>cuda</c>).</summary>
    [Id(0)]
    public IReadOnlyDictionary<string, int>? Slots { get; init; }

    /// <summary>The maximum number of tasks that wait for a slot.</summary>
    [Id(1)]
    public int? QueuedTasks { get; init; }

    /// <summary>The maximum size of the project's stored artifacts, in bytes.</summary>
    [Id(2)]
    public long? StoredBytes { get; init; }
}
