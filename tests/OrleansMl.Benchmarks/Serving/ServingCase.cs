namespace OrleansMl.Benchmarks.Serving;

/// <summary>A load that both sides get.</summary>
/// <param name="Name">The name that <c>--only</c> selects.</param>
/// <param name="Callers">The number of concurrent callers.</param>
/// <param name="Rows">Returns the report's lines for the measured rounds.</param>
internal sealed record ServingCase(
    string Name,
    int Callers,
    byte[] Ours,
    byte[] Peer,
    Func<ServingCase, BenchRow[]> Rows
)
{
    public List<ServingFigures> OurRounds { get; } = [];

    public List<ServingFigures> PeerRounds { get; } = [];

    public void Forget()
    {
        OurRounds.Clear();
        PeerRounds.Clear();
    }
}
