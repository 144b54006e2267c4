using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The events fetched from the partitions currently assigned to a consumer.</summary>
public sealed record FetchResponse
{
    /// <summary>
    /// The fetched events, with one entry for each partition that has events. Every fetch returns the same events again until the
    /// consumer acknowledges them.
    /// </summary>
    public required IReadOnlyList<FetchedPartition> Partitions { get; init; }

    /// <summary>Converts from <see cref="FetchAnswer"/>, the type that earlier releases used.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator FetchResponse?(FetchAnswer? value) =>
        value is null ? null : new() { Partitions = value.Partitions };

    /// <summary>Converts to <see cref="FetchAnswer"/>, the type that earlier releases used.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator FetchAnswer?(FetchResponse? value) =>
        value is null ? null : new() { Partitions = value.Partitions };
}
