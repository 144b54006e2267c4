namespace OrleansMl.Updates.Secure;

/// <summary>A mask to add or subtract.</summary>
/// <param name="Key">The 32-byte key of the mask's stream.</param>
/// <param name="Subtract">Whether to subtract the mask.</param>
public readonly record struct MaskKey(ReadOnlyMemory<byte> Key, bool Subtract);
