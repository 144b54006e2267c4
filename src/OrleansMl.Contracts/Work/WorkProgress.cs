using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Work;

/// <summary>The progress of one attempt to run a task.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkProgress")]
public sealed record WorkProgress
{
    /// <summary>The number of completed units of work, such as rows or bytes.</summary>
    [Id(0)]
    public required long Done { get; init; }

    /// <summary>The total number of units of work, such as rows or bytes; null if the total is unknown.</summary>
    [Id(1)]
    [JsonPropertyName("of")]
    public long? Total { get; init; }

    /// <summary>The unit in which progress is counted, such as <c>rows</c> or <c>bytes</c>.</summary>
    [Id(2)]
    public string Unit { get; init; } = "";

    /// <summary>Additional progress counters, keyed by name.</summary>
    [Id(3)]
    public IReadOnlyDictionary<string, long> Counts { get; init; } = new Dictionary<string, long>();

    /// <summary>The estimated seconds until <see cref="Total"/> is reached, at the attempt's rate so far; null if it is unknown.</summary>
    [Id(4)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? SecondsLeft { get; init; }
}
