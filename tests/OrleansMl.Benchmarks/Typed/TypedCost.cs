namespace OrleansMl.Benchmarks.Typed;

/// <summary>The CPU time per call in one round, in microseconds.</summary>
/// <param name="Compiling">The part of the silo's time that the JIT compiler took, at most.</param>
internal sealed record TypedCost(double Silo, double Database, double Compiling)
{
    public double Total => Silo + Database;
}
