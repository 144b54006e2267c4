namespace OrleansMl.Federated.Core.Rounds.FixedPoint;

/// <summary>The statistics used to validate an update before it is accepted.</summary>
/// <param name="Finite">Whether all values are finite. If not, the other members are meaningless.</param>
/// <param name="Largest">The largest magnitude.</param>
/// <param name="SquaredNorm">The sum of squares, bit-identical on every machine.</param>
public readonly record struct VectorStatistics(bool Finite, float Largest, double SquaredNorm)
{
    /// <summary>The Euclidean length.</summary>
    public double Norm => Math.Sqrt(SquaredNorm);
}
