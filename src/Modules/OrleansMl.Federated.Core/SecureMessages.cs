namespace OrleansMl.Federated.Core;

/// <summary>A leaf's secure aggregation progress.</summary>
/// <param name="Closed">The last closed step; -1: none.</param>
/// <param name="Messages">The messages, ordered by step and then by device.</param>
public sealed record SecureMessages(int Closed, IReadOnlyList<SecureMessage> Messages);
