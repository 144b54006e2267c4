using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>An API key's metadata together with the hashes of its secrets. Only silos can read the hashes.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ApiKeyCredential")]
public sealed record ApiKeyCredential
{
    /// <summary>The key.</summary>
    [Id(0)]
    public required ApiKeySnapshot Key { get; init; }

    /// <summary>The SHA-256 hash of the complete API key, as 64 lower-case hexadecimal digits.</summary>
    [Id(1)]
    public required string Digest { get; init; }

    /// <summary>
    /// The hash of the secret that the API key had before its last rotation. The previous secret is accepted until
    /// <see cref="ApiKeySnapshot.PreviousUntil"/>.
    /// </summary>
    [Id(2)]
    public string? PreviousDigest { get; init; }
}
