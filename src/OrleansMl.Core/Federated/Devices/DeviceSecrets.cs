using System.Buffers;
using System.Buffers.Text;
using System.Security.Cryptography;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Federated.Devices;

/// <summary>Devices' secrets: 32 random bytes that a device keeps. The cluster keeps a part of their hash.</summary>
public static class DeviceSecrets
{
    /// <summary>Bytes of a secret.</summary>
    public const int Bytes = 32;

    private const int HashBytes = 16;

    /// <summary>The first 16 bytes of the secret's SHA-256, as the registry has them: 128 bits of a secret that can't be guessed are as good as all.</summary>
    /// <param name="secret">43 characters, base64url without padding.</param>
    /// <exception cref="InvalidInputException">It is no secret. The message doesn't show it.</exception>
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
}
