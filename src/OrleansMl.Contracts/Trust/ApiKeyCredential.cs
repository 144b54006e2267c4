namespace OrleansMl.Contracts.Trust;

/// <summary>A key with the digests of its secrets, which only silos see.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ApiKeyCredential")]
public sealed record ApiKeyCredential
{
    /// <summary>The key.</summary>
    [Id(0)]
    public required ApiKeySnapshot Key { get; init; }

    /// <summary>The SHA-256 of the full key string, 64 lower-case hexadecimal digits.</summary>
    [Id(1)]
    public required string Digest { get; init; }

    /// <summary>The digest of the previous secret, which is accepted until <see cref="ApiKeySnapshot.PreviousUntil"/>.</summary>
    [Id(2)]
    public string? PreviousDigest { get; init; }
}
