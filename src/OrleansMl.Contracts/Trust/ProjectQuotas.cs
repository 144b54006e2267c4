namespace OrleansMl.Contracts.Trust;

/// <summary>The limits on a project's use of compute and storage. If a quota is omitted, the corresponding usage is unlimited.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ProjectQuotas")]
public sealed record ProjectQuotas
{
    /// <summary>Quotas that impose no limits.</summary>
    public static ProjectQuotas Unlimited { get; } = new();

    /// <summary>The maximum number of compute slots that the project may use at once, keyed by accelerator type (<c>cpu</c> or <c>cuda</c>).</summary>
    [Id(0)]
    public IReadOnlyDictionary<string, int>? Slots { get; init; }

    /// <summary>The maximum number of the project's tasks that may wait for a compute slot.</summary>
    [Id(1)]
    public int? QueuedTasks { get; init; }

    /// <summary>The maximum size of the project's stored artifacts, in bytes.</summary>
    [Id(2)]
    public long? StoredBytes { get; init; }
}
