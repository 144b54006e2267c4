using System.Buffers.Binary;
using NSec.Cryptography;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// Verifies Ed25519 (RFC 8032) proofs under an authority independent of the server. A proof is the device's public key, the authority's
/// signature over the device number and key, and the device's signature over the message.
/// </summary>
/// <param name="authority">The authority's 32-byte public key, shipped with the app.</param>
public class CertifiedProofs(ReadOnlySpan<byte> authority) : IDeviceProofs
{
    /// <summary>The size of a public key in bytes.</summary>
    protected const int KeyBytes = 32;

    /// <summary>The size of a signature in bytes.</summary>
    protected const int SignatureBytes = 64;

    private readonly PublicKey _authority = PublicKey.Import(
        SignatureAlgorithm.Ed25519,
        authority,
        KeyBlobFormat.RawPublicKey
    );

    /// <inheritdoc/>
    public int ProofBytes => KeyBytes + 2 * SignatureBytes;

    /// <inheritdoc/>
    public bool Verify(long device, ReadOnlySpan<byte> message, ReadOnlySpan<byte> proof) =>
        proof.Length == ProofBytes
        && SignatureAlgorithm.Ed25519.Verify(
            _authority,
            Statement(device, proof[..KeyBytes]),
            proof.Slice(KeyBytes, SignatureBytes)
        )
        && PublicKey.TryImport(
            SignatureAlgorithm.Ed25519,
            proof[..KeyBytes],
            KeyBlobFormat.RawPublicKey,
            out var key
        )
        && SignatureAlgorithm.Ed25519.Verify(key!, message, proof[^SignatureBytes..]);

    /// <summary>Builds the statement that the authority signs for a device.</summary>
    /// <param name="device">The device number.</param>
    /// <param name="publicKey">The device's 32-byte Ed25519 public key.</param>
    public static byte[] Statement(long device, ReadOnlySpan<byte> publicKey)
    {
        ReadOnlySpan<byte> purpose = "oml device certificate 1"u8;
        var statement = new byte[purpose.Length + sizeof(long) + KeyBytes];
        purpose.CopyTo(statement);
        BinaryPrimitives.WriteInt64LittleEndian(statement.AsSpan(purpose.Length), device);
        publicKey.CopyTo(statement.AsSpan(purpose.Length + sizeof(long)));
        return statement;
    }
}
