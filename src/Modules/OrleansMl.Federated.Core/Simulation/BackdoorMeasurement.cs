namespace OrleansMl.Federated.Core.Simulation;

/// <summary>A measurement of a backdoor's success rate.</summary>
/// <param name="Round">The last round that a device took part in.</param>
/// <param name="Share">The fraction (0 to 1) of triggered examples that the round's initial weights assign to the attackers' class.</param>
public sealed record BackdoorMeasurement(int Round, double Share);
