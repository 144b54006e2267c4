namespace OrleansMl.Benchmarks.Serving;

/// <summary>What one load gave.</summary>
/// <param name="PerSecond">Requests answered a second.</param>
/// <param name="Processor">Processor time of the server a request, in microseconds.</param>
/// <param name="Median">Of the time from a request to its answer, in microseconds.</param>
internal sealed record ServingFigures(double PerSecond, double Processor, double Median)
{
    /// <summary>The number of requests that were measured.</summary>
    public int Requests { get; init; }

    /// <summary>Of the same times, the one that 99 in 100 keep below.</summary>
    public double Slowest { get; init; }

    /// <summary>The same, of the times until answers were there, read or not.</summary>
    public double SlowestArrival { get; init; }

    /// <summary>The median of those.</summary>
    public double MedianArrival { get; init; }
}
