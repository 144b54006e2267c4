using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Client.Federated;

/// <summary>
/// A device's Ed25519 key and the certificate for it, for jobs with <c>secure.mode: active</c>. The authority that signs certificates must be
/// independent of the cluster. Needs the package NSec.Cryptography, which OrleansMl.Devices brings.
/// </summary>
/// <param name="privateKey">The 32-byte private key, which never leaves the device.</param>
/// <param name="certificate">The authority's 64-byte signature over <see cref="Statement"/>.</param>
/// <param name="authority">The authority's 32-byte public key, shipped with the app.</param>
public sealed class CertifiedIdentity(
    ReadOnlySpan<byte> privateKey,
    ReadOnlySpan<byte> certificate,
    ReadOnlySpan<byte> authority
) : IDeviceIdentity, IDisposable
{
    private readonly CertifiedSigner _signer = new(privateKey, certificate, authority);

    /// <inheritdoc/>
    public int ProofBytes => _signer.ProofBytes;

    /// <summary>Builds the statement that the authority signs for a device.</summary>
    /// <param name="device">The device number.</param>
    /// <param name="publicKey">The device's 32-byte public key.</param>
    public static byte[] Statement(long device, ReadOnlySpan<byte> publicKey) =>
        CertifiedProofs.Statement(device, publicKey);

    /// <inheritdoc/>
    public byte[] Sign(ReadOnlySpan<byte> message) => _signer.Sign(message);

    /// <inheritdoc/>
    public bool Verify(long device, ReadOnlySpan<byte> message, ReadOnlySpan<byte> proof) =>
        _signer.Verify(device, message, proof);

    /// <inheritdoc/>
    public void Dispose() => _signer.Dispose();
}
