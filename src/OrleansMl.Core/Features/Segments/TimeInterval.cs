namespace OrleansMl.Core.Features.Segments;

/// <summary>The times from <paramref name="First"/> through <paramref name="Last"/>, in microseconds since 1970.</summary>
public sealed record TimeInterval(long First, long Last)
{
    public static TimeInterval Always { get; } = new(long.MinValue, long.MaxValue);

    internal bool Overlaps(TimeInterval other) => First <= other.Last && other.First <= Last;
}
