using System.Text.Json.Serialization;

namespace OrleansMl.Core.Work;

/// <summary>A task's scheduling requirements.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PooledWork")]
public record PooledWork
{
    /// <summary>The task's key.</summary>
    [Id(0)]
    [JsonPropertyName("run")]
    public required WorkKey Work { get; init; }

    /// <summary>The slots' kind: <c>cpu</c>, <c>cuda</c>, <c>auto</c>, or a task kind that has slots of its own.</summary>
    [Id(1)]
    public required string Accelerator { get; init; }

    /// <summary>An alternative slot kind, if any.</summary>
    [Id(8)]
    public string? Or { get; init; }

    /// <summary>Labels that the slots' silo must have, with these values.</summary>
    [Id(2)]
    public IReadOnlyDictionary<string, string> RequiredLabels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>Slots that it needs at once, all on one silo unless <see cref="SpansSilos"/> is set.</summary>
    [Id(3)]
    public int Slots { get; init; } = 1;

    /// <summary>The silo that the task must run on; null for any.</summary>
    [Id(4)]
    public string? OnSilo { get; init; }

    /// <summary>Higher priorities are scheduled first.</summary>
    [Id(5)]
    public int Priority { get; init; }

    /// <summary>The submitter. At equal priority, the owner holding fewer slots goes first.</summary>
    [Id(6)]
    public string Owner { get; init; } = "";

    /// <summary>The preferred silo, if any.</summary>
    [Id(7)]
    public string? NearSilo { get; init; }

    /// <summary>The slots on which the task had a device error; null if there are none.</summary>
    [Id(9)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? AvoidedSlots { get; init; }

    /// <summary>Whether the slots may be on several silos. The silo of the first slot runs the attempt and renews the lease.</summary>
    [Id(10)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SpansSilos { get; init; }
}
