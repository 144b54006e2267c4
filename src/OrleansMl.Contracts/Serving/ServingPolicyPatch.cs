using System.Text.Json;

namespace OrleansMl.Contracts.Serving;

/// <summary>An HTTP request to replace some sections of a model's serving policy.</summary>
public sealed record ServingPolicyPatch
{
    /// <summary>The new sections by name, such as <c>watch</c>. Null removes a section, and those that are omitted stay as they are.</summary>
    public required IReadOnlyDictionary<string, JsonElement> Policy { get; init; }

    /// <inheritdoc cref="ServingPolicyRequest.Expected"/>
    public long? Expected { get; init; }

    /// <inheritdoc cref="ServingPolicyRequest.CommandId"/>
    public string? CommandId { get; init; }

    /// <inheritdoc cref="ServingPolicyRequest.Force"/>
    public bool Force { get; init; }
}
