namespace OrleansMl.Client.Federated;

/// <summary>What came of one check-in.</summary>
public sealed record RoundOutcome
{
    /// <summary>The <see cref="Refusal"/> of a device that takes no further part in a secure round, since it could no longer be sure that nobody sees its update alone.</summary>
    public const string Unsafe = "unsafe";

    /// <summary>The job; null: there was no work.</summary>
    public string? Job { get; init; }

    /// <summary>The round in which the update counts; null: in none.</summary>
    public int? Round { get; init; }

    /// <summary>Of a job with several models, the one that fits the device's examples: it is registered with <c>-cluster-</c> and this number behind its name. Null: there is one model, or the update doesn't count.</summary>
    public int? Model { get; init; }

    /// <summary>Why the update doesn't count, a word of docs/reference/device-protocol.md such as <c>round_closed</c>; null: it does, or there was no work.</summary>
    public string? Refusal { get; init; }

    /// <summary>The refusal, or why there was no work, for people.</summary>
    public string? Reason { get; init; }

    /// <summary>How long the server asks to wait before the next check-in.</summary>
    public TimeSpan ComeBackIn { get; init; }

    /// <summary>Whether the update counts, durably. One of a secure round does if enough devices stay to its end.</summary>
    public bool Accepted => Round is not null;
}
