namespace OrleansMl.Benchmarks.Capacity;

/// <summary>Something that every silo does periodically.</summary>
/// <param name="Seconds">The period.</param>
/// <param name="RunAsync">Does it once.</param>
internal sealed record SiloActivity(double Seconds, Func<CancellationToken, Task> RunAsync)
{
    public TimeSpan Period => TimeSpan.FromSeconds(Seconds);

    /// <summary>The name under which its duration is reported; null if it is not.</summary>
    public string? TimedAs { get; init; }

    /// <summary>Whether all silos do it at the same time, at the multiples of the period.</summary>
    public bool IsAligned { get; init; }
}
