namespace OrleansMl.Federated.Core.Configuration;

/// <summary>A conflict between a job's settings.</summary>
/// <param name="Key">One of the keys involved, such as <c>cohort.quorum</c>.</param>
/// <param name="Message">The expected and actual values and the remedy.</param>
internal sealed record FederatedProblem(string Key, string Message)
{
    public override string ToString() => $"{Key}: {Message}";
}
