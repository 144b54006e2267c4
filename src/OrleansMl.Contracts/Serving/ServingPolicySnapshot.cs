using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving;

/// <summary>The current serving policy of a model.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ServingPolicySnapshot")]
public sealed record ServingPolicySnapshot
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>The revision number, incremented on each change, or 0 if the policy was never set.</summary>
    [Id(1)]
    public required long Revision { get; init; }

    /// <summary>The policy.</summary>
    [Id(2)]
    public required ServingPolicy Policy { get; init; }

    /// <summary>When the policy was last changed, or null if the policy was never set.</summary>
    [Id(3)]
    public DateTimeOffset? ChangedAt { get; init; }

    /// <summary>The caller who last changed the policy.</summary>
    [Id(4)]
    public string ChangedBy { get; init; } = "";

    /// <summary>
    /// Warnings about settings that were accepted but have no effect, such as an alert on an unknown input. Set only in the response to a
    /// change, and null if there are none.
    /// </summary>
    [Id(5)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Warnings { get; init; }
}
