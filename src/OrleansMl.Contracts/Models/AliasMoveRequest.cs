namespace OrleansMl.Contracts.Models;

/// <summary>The HTTP request to point an alias at a version.</summary>
public sealed record AliasMoveRequest
{
    /// <summary>The version's number.</summary>
    public required int Version { get; init; }

    /// <summary>If given, the alias moves only if it currently points to this version; 0 means that it must be unset.</summary>
    public int? Expected { get; init; }

    /// <summary>The reason for the move.</summary>
    public string? Reason { get; init; }

    /// <summary>An idempotency key chosen by the caller: repeating it returns the original response.</summary>
    public string? CommandId { get; init; }

    /// <summary>Whether to move the alias even if a serving silo could not load the version.</summary>
    public bool Force { get; init; }
}
