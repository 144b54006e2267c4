namespace OrleansMl.Core.Outcomes.Races;

/// <summary>A rival that is clearly better than the served predictions.</summary>
/// <param name="Served">The served predictions' metric.</param>
/// <param name="Rival">The rival's metric on the same outcomes.</param>
/// <param name="Finding">The evidence, as a clause.</param>
public sealed record Defeat(ReplacementKind Winner, double Served, double Rival, string Finding);
