using System.ComponentModel;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The counters for the requests that a traffic policy routed to a version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ArmTally")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ArmTally
{
    /// <summary>The version.</summary>
    [Id(0)]
    public required int Version { get; init; }

    /// <summary>The number of successful and failed requests. A request is not counted if its input was invalid or the caller cancelled it.</summary>
    [Id(1)]
    public long Requests { get; init; }

    /// <summary>The number of failed requests.</summary>
    [Id(2)]
    public long Errors { get; init; }

    /// <summary>The sum of the latencies of successful requests, in seconds.</summary>
    [Id(3)]
    public double Seconds { get; init; }

    /// <summary>The sum of the squared latencies, in seconds².</summary>
    [Id(4)]
    public double SquaredSeconds { get; init; }

    /// <summary>
    /// The latency histogram of successful requests. Histogram bucket i covers latencies from 2^(i/4) to 2^((i+1)/4) microseconds. The
    /// first and last buckets are open-ended. The histogram is empty if there are no requests.
    /// </summary>
    [Id(5)]
    public IReadOnlyList<long> Latencies { get; init; } = [];

    /// <summary>The number of <see cref="Requests"/> that the response cache served. They have no latency.</summary>
    [Id(6)]
    public long Cached { get; init; }
}
