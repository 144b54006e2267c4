using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Contracts.Federated;

/// <summary>The response to a device's update.</summary>
public sealed record UpdateResponse
{
    /// <summary>The round in which the update is counted; 0 if it is not counted.</summary>
    public int Round { get; init; }

    /// <summary>The rejection reason, one of <see cref="UpdateRefusals"/>; null if the update was accepted.</summary>
    public string? Refusal { get; init; }

    /// <summary>A human-readable description of what was expected and what was received.</summary>
    public string? Error { get; init; }

    /// <summary>Whether the update was accepted. The job's <see cref="UpdateDurability"/> determines when it is durable.</summary>
    public bool Accepted => Refusal is null;

    /// <summary>Converts from this type's earlier name.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator UpdateResponse?(UpdateAnswer? value) =>
        value is null
            ? null
            : new()
            {
                Round = value.Round,
                Refusal = value.Refusal,
                Error = value.Error,
            };

    /// <summary>Converts to this type's earlier name.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator UpdateAnswer?(UpdateResponse? value) =>
        value is null
            ? null
            : new()
            {
                Round = value.Round,
                Refusal = value.Refusal,
                Error = value.Error,
            };
}
