namespace OrleansMl.Contracts.Serving.Rankings;

/// <summary>A candidate and its score.</summary>
public sealed record RankedCandidate
{
    /// <summary>The candidate's position in the request, from 0.</summary>
    public required int Index { get; init; }

    /// <summary>The model's score. It only orders the candidates of one request.</summary>
    public required double Score { get; init; }
}
