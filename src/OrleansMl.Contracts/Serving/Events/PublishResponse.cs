using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The response to a publish request, sent once the events are stored durably.</summary>
public sealed record PublishResponse
{
    /// <summary>One receipt per event, in order.</summary>
    public required IReadOnlyList<EventReceipt> Receipts { get; init; }

    /// <summary>Converts from <see cref="PublishAnswer"/>, the type that earlier releases used.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator PublishResponse?(PublishAnswer? value) =>
        value is null ? null : new() { Receipts = value.Receipts };

    /// <summary>Converts to <see cref="PublishAnswer"/>, the type that earlier releases used.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator PublishAnswer?(PublishResponse? value) =>
        value is null ? null : new() { Receipts = value.Receipts };
}
