namespace OrleansMl.Core.Search;

/// <summary>The memory limits of this silo's workers, in bytes. A search assumes that other silos have as much.</summary>
/// <param name="Trial">The limit of a trial, which shares the memory with those on spare cores.</param>
/// <param name="Run">The limit of the final training.</param>
public sealed record WorkerMemory(long Trial, long Run)
{
    public static WorkerMemory Unlimited { get; } = new(long.MaxValue, long.MaxValue);
}
