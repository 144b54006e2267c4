namespace OrleansMl.Services.Projects;

/// <summary>States that a resource, or one of its sources, belongs to models.</summary>
/// <param name="Models">Access to one of them satisfies the claim. Empty for the events of a topic that feeds no model.</param>
internal sealed record DataClaim(DataClaimKind Kind, IReadOnlyCollection<string> Models);
