namespace OrleansMl.Benchmarks.Serving;

/// <param name="PerSecond">Requests per second.</param>
/// <param name="Processor">Server CPU time per request, in microseconds.</param>
/// <param name="Median">Median latency, in microseconds.</param>
internal sealed record ServingFigures(double PerSecond, double Processor, double Median)
{
    /// <summary>The number of requests that were measured.</summary>
    public int Requests { get; init; }

    /// <summary>The p99 latency.</summary>
    public double Slowest { get; init; }

    /// <summary>The p99 latency until arrival at the socket.</summary>
    public double SlowestArrival { get; init; }

    /// <summary>The median latency until arrival at the socket.</summary>
    public double MedianArrival { get; init; }
}
