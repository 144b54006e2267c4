namespace OrleansMl.Updates.Secure;

/// <summary>
/// X25519 key agreement (RFC 7748). Silos use <see cref="X25519Agreement"/>. Apps on platforms without its native library can supply a
/// byte-compatible implementation.
/// </summary>
public interface IKeyAgreement
{
    /// <summary>Imports a private key.</summary>
    /// <param name="privateKey">Any 32 bytes.</param>
    IAgreementKey Open(ReadOnlySpan<byte> privateKey);
}
