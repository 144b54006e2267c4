namespace OrleansMl.Services.Keys;

/// <summary>Asks a partition's owner for a key.</summary>
/// <param name="After">The position of an event that must have been learned first; -1 for none.</param>
/// <param name="WithState">Whether a model's key is returned with its recent events.</param>
[GenerateSerializer, Immutable]
[Alias("oml.KeyQuery")]
internal sealed record KeyQuery(string Key, long After, bool WithState);
