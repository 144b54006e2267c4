namespace OrleansMl.Updates.Tasks;

/// <summary>One example of a task, without padding. All arrays have the same length.</summary>
/// <param name="Ids">The token IDs.</param>
/// <param name="Labels">Each token's label, or <see cref="Contracts.Federated.TokenEncoding.IgnoredLabel"/>.</param>
/// <param name="TypeIds">Each token's type.</param>
public sealed record EncodedTokens(
    IReadOnlyList<int> Ids,
    IReadOnlyList<int> Labels,
    IReadOnlyList<int> TypeIds
);
