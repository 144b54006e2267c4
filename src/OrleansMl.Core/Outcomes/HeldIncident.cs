namespace OrleansMl.Core.Outcomes;

/// <summary>Rows that consecutive cycles held back.</summary>
/// <param name="FirstVersion">The first version of the held dataset that added some of them.</param>
/// <param name="Subjects">The <see cref="HoldReason.Subjects"/> of its reasons.</param>
public sealed record HeldIncident(int FirstVersion, IReadOnlyList<string> Subjects);
