using NSec.Cryptography;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Updates.Secure;

/// <summary>Signs as a device, with its key and the authority's certificate for it.</summary>
public sealed class CertifiedSigner : CertifiedProofs, IDeviceIdentity, IDisposable
{
    private readonly Key _key;
    private readonly byte[] _head;

    /// <summary>Creates an identity from the device's key and certificate.</summary>
    /// <param name="privateKey">The 32-byte Ed25519 private key, which never leaves the device.</param>
    /// <param name="certificate">The authority's signature over <see cref="CertifiedProofs.Statement"/>, 64 bytes.</param>
    /// <param name="authority">The authority's 32-byte public key.</param>
    public CertifiedSigner(
        ReadOnlySpan<byte> privateKey,
        ReadOnlySpan<byte> certificate,
        ReadOnlySpan<byte> authority
    )
        : base(authority)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(
            certificate.Length,
            SignatureBytes,
            nameof(certificate)
        );
        _key = Key.Import(SignatureAlgorithm.Ed25519, privateKey, KeyBlobFormat.RawPrivateKey);
        _head = [.. _key.PublicKey.Export(KeyBlobFormat.RawPublicKey), .. certificate];
    }

    /// <inheritdoc/>
    public byte[] Sign(ReadOnlySpan<byte> message) =>
        [.. _head, .. SignatureAlgorithm.Ed25519.Sign(_key, message)];

    /// <inheritdoc/>
    public void Dispose() => _key.Dispose();
}
