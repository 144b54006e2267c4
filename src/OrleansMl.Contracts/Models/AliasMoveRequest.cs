using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>The HTTP request to point an alias at a version.</summary>
public sealed record AliasMoveRequest
{
    /// <summary>The version's number.</summary>
    public required int Version { get; init; }

    /// <summary>
    /// An optional guard against concurrent changes: the alias moves only if it currently points to this version. Pass 0 to require that
    /// the alias does not exist yet.
    /// </summary>
    public int? Expected { get; init; }

    /// <summary>The reason for the move.</summary>
    public string? Reason { get; init; }

    /// <summary>An idempotency key chosen by the caller. A repeated request with the same key returns the original response.</summary>
    public string? CommandId { get; init; }

    /// <summary>Whether to move the alias even if a serving silo could not load the version.</summary>
    public bool Force { get; init; }

    /// <inheritdoc cref="AliasMove.Resume"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Resume { get; init; }
}
