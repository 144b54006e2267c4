namespace OrleansMl.Core.Connections;

/// <summary>How far a source has been read.</summary>
/// <param name="State">Opaque to everything but the connector, and not empty.</param>
/// <param name="Description">A few words for people.</param>
public sealed record SourcePosition(ReadOnlyMemory<byte> State, string Description);
