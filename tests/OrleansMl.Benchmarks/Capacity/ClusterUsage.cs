namespace OrleansMl.Benchmarks.Capacity;

/// <summary>What a cluster consumed during some time.</summary>
/// <param name="Seconds">The elapsed time.</param>
/// <param name="SiloCpu">CPU seconds of all silos, without those of the JIT's background compiler.</param>
/// <param name="DatabaseCpu">CPU seconds of all of PostgreSQL's processes.</param>
/// <param name="Statements">SQL statements, including BEGIN, COMMIT and checks of connections.</param>
internal sealed record ClusterUsage(
    double Seconds,
    double SiloCpu,
    double DatabaseCpu,
    double Statements
)
{
    /// <summary>Subtracts what the idle cluster would have consumed in the same time. Noise cannot make a result negative.</summary>
    public ClusterUsage Above(ClusterUsage idle)
    {
        var times = Seconds / idle.Seconds;
        return new(
            Seconds,
            Math.Max(0, SiloCpu - (times * idle.SiloCpu)),
            Math.Max(0, DatabaseCpu - (times * idle.DatabaseCpu)),
            Math.Max(0, Statements - (times * idle.Statements))
        );
    }
}
