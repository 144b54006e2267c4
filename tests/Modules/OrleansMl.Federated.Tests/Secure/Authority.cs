using NSec.Cryptography;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

/// <summary>Certifies devices, apart from the server.</summary>
internal sealed class Authority : IDisposable
{
    private readonly Key _key = Key.Create(SignatureAlgorithm.Ed25519);

    public byte[] PublicKey => _key.PublicKey.Export(KeyBlobFormat.RawPublicKey);

    public CertifiedSigner Certify(long device)
    {
        using var key = Key.Create(
            SignatureAlgorithm.Ed25519,
            new KeyCreationParameters { ExportPolicy = KeyExportPolicies.AllowPlaintextExport }
        );
        var certificate = SignatureAlgorithm.Ed25519.Sign(
            _key,
            CertifiedProofs.Statement(device, key.PublicKey.Export(KeyBlobFormat.RawPublicKey))
        );
        return new CertifiedSigner(key.Export(KeyBlobFormat.RawPrivateKey), certificate, PublicKey);
    }

    public void Dispose() => _key.Dispose();
}
