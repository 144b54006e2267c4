namespace OrleansMl.Core.Federated.Rounds.FixedPoint;

/// <summary>What an update is judged by before it counts.</summary>
/// <param name="Finite">Whether no value is infinite or not a number. The other two mean nothing where one is.</param>
/// <param name="Largest">The largest magnitude.</param>
/// <param name="SquaredNorm">The sum of the squares; the same bits on every machine.</param>
public readonly record struct VectorStatistics(bool Finite, float Largest, double SquaredNorm)
{
    /// <summary>The Euclidean length.</summary>
    public double Norm => Math.Sqrt(SquaredNorm);
}
