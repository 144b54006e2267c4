using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Federated.Core.Selection;

/// <param name="Content">The update's content hash.</param>
/// <param name="Round">The round in which it counts.</param>
public sealed record AcceptedUpdate(ArtifactId Content, int Round);
