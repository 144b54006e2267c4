using System.Buffers;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts;

namespace OrleansMl.Federated.Core.Devices;

/// <summary>Hashes device secrets, which are 32 random bytes kept on the device. The cluster stores only a truncated hash.</summary>
public static class DeviceSecrets
{
    public const int Bytes = 32;

    private const int HashBytes = 16;

    /// <summary>Returns the first 16 bytes of the secret's SHA-256, as the registry stores them. 128 bits suffice for an unguessable secret.</summary>
    /// <param name="secret">43 characters, base64url without padding.</param>
    /// <exception cref="InvalidInputException">The secret is malformed. The message does not include it.</exception>
    public static ReadOnlyMemory<byte> Hash(string? secret)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        if (
            secret?.Length != Base64Url.GetEncodedLength(Bytes)
            || Base64Url.DecodeFromChars(secret, bytes, out _, out var length)
                != OperationStatus.Done
            || length != Bytes
        )
            throw new InvalidInputException(
                $"secret: expected {Bytes} random bytes as base64url without padding ({Base64Url.GetEncodedLength(Bytes)} characters), got {secret?.Length ?? 0} characters."
            );
        return SHA256.HashData(bytes).AsMemory(0, HashBytes);
    }

    /// <summary>Returns what the registry stores for a backend's device. The hash function differs from that of secrets, so no secret stands for an ID.</summary>
    public static ReadOnlyMemory<byte> HashId(string id) =>
        SHA512.HashData(Encoding.UTF8.GetBytes(id)).AsMemory(0, HashBytes);
}
