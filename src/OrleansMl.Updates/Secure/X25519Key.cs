using NSec.Cryptography;

namespace OrleansMl.Updates.Secure;

/// <summary>A key in libsodium's guarded memory.</summary>
internal sealed class X25519Key(Key key) : IAgreementKey
{
    private static SharedSecretCreationParameters Exportable =>
        new() { ExportPolicy = KeyExportPolicies.AllowPlaintextExport };

    public ReadOnlyMemory<byte> PublicKey { get; } =
        key.PublicKey.Export(KeyBlobFormat.RawPublicKey);

    public byte[] Agree(ReadOnlySpan<byte> publicKey)
    {
        if (
            !NSec.Cryptography.PublicKey.TryImport(
                KeyAgreementAlgorithm.X25519,
                publicKey,
                KeyBlobFormat.RawPublicKey,
                out var other
            )
        )
            throw new InvalidDataException(
                $"A public key has {publicKey.Length} bytes, expected 32."
            );
        using var secret = KeyAgreementAlgorithm.X25519.Agree(key, other!, Exportable)
            ?? throw new InvalidDataException(
                "A public key is unsafe because it is an elliptic-curve point of low order. A shared secret derived from this key would be predictable."
            );
        return secret.Export(SharedSecretBlobFormat.RawSharedSecret);
    }

    public void Dispose() => key.Dispose();
}
