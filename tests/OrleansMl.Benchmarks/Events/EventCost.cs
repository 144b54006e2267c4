namespace OrleansMl.Benchmarks.Events;

/// <summary>The elapsed time and the CPU times of one round.</summary>
internal sealed record EventCost(
    int Events,
    double Seconds,
    double ServerSeconds,
    double DatabaseSeconds
)
{
    // The resolution of CPU times, which a smoke test may not reach.
    private const double Tick = 0.01;

    public double PerCpuSecond => Events / Math.Max(Tick, ServerSeconds + DatabaseSeconds);

    public double PerSecond => Events / Seconds;
}
