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

    /// <summary>An optional guard against concurrent changes: the action succeeds only if the canary rolls out this version.</summary>
    [Id(4)]
    public int? Expected { get; init; }

    /// <summary>An optional guard: the <see cref="TrafficSnapshot.Experiment"/> that the caller saw. It changes with the traffic policy.</summary>
    [Id(5)]
    public long? ExpectedExperiment { get; init; }

    /// <summary>An optional guard: the <see cref="CanaryStatus.Step"/> that the caller saw.</summary>
    [Id(6)]
    public int? ExpectedStep { get; init; }
}
