using System.Security.Cryptography;

namespace OrleansMl.Updates.Secure;

/// <summary>Two secret shares (self-mask secret, then mask key) encrypted with AES-256-GCM for one neighbor. The server relays them but cannot read them.</summary>
internal static class SealedShares
{
    /// <summary>The plaintext size of the two shares.</summary>
    public const int OpenBytes = 2 * ShamirShares.Bytes;

    /// <summary>The ciphertext size, including the tag.</summary>
    public const int Bytes = OpenBytes + TagBytes;

    /// <summary>The nonce size. A device uses one nonce per round, since each neighbor has a separate key.</summary>
    public const int NonceBytes = 12;

    private const int TagBytes = 16;

    /// <summary>Encrypts the shares.</summary>
    public static void Seal(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<byte> open,
        Span<byte> into
    )
    {
        using var cipher = new AesGcm(key, TagBytes);
        cipher.Encrypt(nonce, open, into[..OpenBytes], into[OpenBytes..]);
    }

    /// <summary>Decrypts and authenticates the shares.</summary>
    /// <returns>False if the data was tampered with or is for another device.</returns>
    public static bool TryOpen(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<byte> sealedShares,
        Span<byte> open
    )
    {
        using var cipher = new AesGcm(key, TagBytes);
        try
        {
            cipher.Decrypt(nonce, sealedShares[..OpenBytes], sealedShares[OpenBytes..], open);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }
}
