using System.ComponentModel;
using System.Text.Json.Serialization;

namespace OrleansMl.Client.Federated;

/// <summary>The outcome of one check-in.</summary>
public sealed record RoundOutcome
{
    /// <summary>
    /// The value of <see cref="Refusal"/> when the device left a round because secure aggregation or local differential privacy could not
    /// protect its update. <see cref="Reason"/> gives the cause.
    /// </summary>
    public const string Unsafe = "unsafe";

    /// <summary>The job; null: there was no work.</summary>
    public string? Job { get; init; }

    /// <summary>The round in which the update counts; null: it does not count.</summary>
    public int? Round { get; init; }

    /// <summary>
    /// In a job with several models, the index of the model that best fits the device's examples. Model N is registered as
    /// <c>NAME-cluster-N</c>. Null if the job has only one model, or if the update was not accepted.
    /// </summary>
    public int? Model { get; init; }

    /// <summary>
    /// The rejection code from docs/reference/device-protocol.md, such as <c>round_closed</c>; null: the update counts, or there was no
    /// work.
    /// </summary>
    public string? Refusal { get; init; }

    /// <summary>A human-readable explanation of the rejection, or of why there was no work.</summary>
    public string? Reason { get; init; }

    /// <summary>How long the server asks to wait before the next check-in.</summary>
    [JsonIgnore]
    public TimeSpan RetryAfter
    {
        get => ComeBackIn;
        init => ComeBackIn = value;
    }

    /// <summary>How long the server asks to wait before the next check-in.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan ComeBackIn { get; init; }

    /// <summary>Whether the update was durably accepted. In a secure round, it counts only if enough devices stay until the end.</summary>
    public bool Accepted => Round is not null;
}
