namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>A command to perform an action on a canary.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.CanaryCommand")]
public sealed record CanaryCommand
{
    /// <summary>An idempotency key chosen by the caller. Repeating a command with the same key has no further effect.</summary>
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>The action.</summary>
    [Id(1)]
    public required CanaryAction Action { get; init; }

    /// <summary>The reason for the action.</summary>
    [Id(2)]
    public string Reason { get; init; } = "";

    /// <summary>The caller who issued the command.</summary>
    [Id(3)]
    public string By { get; init; } = "";
}
