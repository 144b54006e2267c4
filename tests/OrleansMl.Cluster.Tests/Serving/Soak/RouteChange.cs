namespace OrleansMl.Cluster.Tests.Serving.Soak;

/// <summary>A routing change, as seen by its requester.</summary>
/// <param name="Shares">Version numbers or aliases with their traffic fractions, which sum to 1.</param>
/// <param name="Begun">The request time, from which the change may be in effect.</param>
internal sealed record RouteChange(IReadOnlyList<(string Version, double Part)> Shares, long Begun)
{
    private readonly long[] _answers = new long[Shares.Count];

    /// <summary>The acknowledgment time; null until then.</summary>
    public long? Acknowledged { get; set; }

    /// <summary>Responses per target, for calls made while only this change was in effect.</summary>
    public IReadOnlyList<long> Answers => _answers;

    public void Count(int share) => _answers[share]++;
}
