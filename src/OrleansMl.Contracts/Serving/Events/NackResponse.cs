using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The response to a negative acknowledgement.</summary>
public sealed record NackResponse
{
    /// <summary>The number of failed attempts for the event.</summary>
    public required int Tries { get; init; }

    /// <summary>
    /// Whether the failed event has become a dead letter. If so, the consumer group continues with the next event.
    /// </summary>
    public required bool Dead { get; init; }

    /// <summary>Converts from <see cref="NackAnswer"/>, the type that earlier releases used.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator NackResponse?(NackAnswer? value) =>
        value is null ? null : new() { Tries = value.Tries, Dead = value.Dead };

    /// <summary>Converts to <see cref="NackAnswer"/>, the type that earlier releases used.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator NackAnswer?(NackResponse? value) =>
        value is null ? null : new() { Tries = value.Tries, Dead = value.Dead };
}
