using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>One secret of one key.</summary>
public sealed class KeyRingEntry
{
    public KeyRingEntry(ApiKeySnapshot key, ReadOnlyMemory<byte> digest, DateTimeOffset? until)
    {
        ArgumentNullException.ThrowIfNull(key);
        Key = key;
        Digest = digest;
        Until = until;
        Grant = AccessGrant.Of(key);
    }

    public ApiKeySnapshot Key { get; }

    /// <summary>SHA-256 of the key's text.</summary>
    public ReadOnlyMemory<byte> Digest { get; }

    /// <summary>When the secret expires, or null if it never does.</summary>
    public DateTimeOffset? Until { get; }

    /// <summary>The key's permissions.</summary>
    public AccessGrant Grant { get; }

    /// <summary>The key ring revision that this entry belongs to.</summary>
    public long Revision { get; init; }

    /// <summary>Data that a consumer creates once and caches on the entry, such as the gateway's caller.</summary>
    public object? Tag { get; set; }
}
