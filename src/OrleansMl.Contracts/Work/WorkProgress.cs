using System.ComponentModel;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Work;

/// <summary>The progress of an attempt.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkProgress")]
public sealed record WorkProgress
{
    /// <summary>The number of units completed.</summary>
    [Id(0)]
    public required long Done { get; init; }

    /// <summary>The total number of units; null if unknown.</summary>
    [JsonIgnore]
    public long? Total
    {
        get => Of;
        init => Of = value;
    }

    /// <summary>The total number of units; null if unknown.</summary>
    [Id(1)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public long? Of { get; init; }

    /// <summary>The unit, such as <c>rows</c> or <c>bytes</c>.</summary>
    [Id(2)]
    public string Unit { get; init; } = "";

    /// <summary>Additional counters, by name.</summary>
    [Id(3)]
    public IReadOnlyDictionary<string, long> Counts { get; init; } = new Dictionary<string, long>();
}
