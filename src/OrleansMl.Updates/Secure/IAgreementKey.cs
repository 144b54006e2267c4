namespace OrleansMl.Updates.Secure;

/// <summary>One party's private key for key agreement.</summary>
public interface IAgreementKey : IDisposable
{
    /// <summary>The 32-byte public key.</summary>
    ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>Computes the secret shared with the owner of <paramref name="publicKey"/>. Hash it before using it as a key.</summary>
    /// <returns>The 32-byte shared secret.</returns>
    /// <exception cref="InvalidDataException">The public key is not 32 bytes long, or is a low-order point.</exception>
    byte[] Agree(ReadOnlySpan<byte> publicKey);
}
