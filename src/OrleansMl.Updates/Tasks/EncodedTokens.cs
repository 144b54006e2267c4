namespace OrleansMl.Updates.Tasks;

/// <summary>One example of a task, without padding.</summary>
/// <param name="Ids">The token IDs.</param>
/// <param name="Labels">Each token's label, or <see cref="Contracts.Federated.TokenEncoding.IgnoredLabel"/>. The labels of a pair of texts have their own length.</param>
/// <param name="TypeIds">Each token's type.</param>
public sealed record EncodedTokens(
    IReadOnlyList<int> Ids,
    IReadOnlyList<int> Labels,
    IReadOnlyList<int> TypeIds
)
{
    /// <summary>What happened to the example.</summary>
    public ExampleRemarks Remarks { get; init; }
}
