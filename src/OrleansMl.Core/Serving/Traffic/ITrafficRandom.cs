namespace OrleansMl.Core.Serving.Traffic;

/// <summary>The source of randomness for traffic routing. Thread-safe.</summary>
public interface ITrafficRandom
{
    /// <summary>Returns 64 uniformly random bits.</summary>
    ulong NextBits();
}
