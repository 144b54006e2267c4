namespace OrleansMl.Hosting.Operations;

/// <summary>Identifies this silo process.</summary>
/// <param name="Incarnation">Increases with each start.</param>
internal sealed record SiloIdentity(
    string Name,
    long Incarnation,
    IReadOnlyDictionary<string, string> Labels
);
