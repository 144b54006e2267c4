using System.Runtime.CompilerServices;
using NSec.Cryptography;

namespace OrleansMl.Updates.Secure;

/// <summary>X25519 implemented with libsodium. Thread-safe.</summary>
public sealed class X25519Agreement : IKeyAgreement
{
    /// <summary>The stateless singleton.</summary>
    public static X25519Agreement Instance { get; } = new();

    /// <summary>Whether the library can be loaded. Apps get it with the OrleansMl.Devices package.</summary>
    public static bool IsAvailable { get; } = Try();

    /// <inheritdoc/>
    // JIT-compiled only when called, so that the caller can catch a missing library.
    [MethodImpl(MethodImplOptions.NoInlining)]
    public IAgreementKey Open(ReadOnlySpan<byte> privateKey) =>
        new X25519Key(
            Key.Import(KeyAgreementAlgorithm.X25519, privateKey, KeyBlobFormat.RawPrivateKey)
        );

    private static bool Try()
    {
        try
        {
            using var key = Instance.Open(new byte[32]);
            return true;
        }
        // The managed or native library is missing, or failed to initialize.
        catch (Exception e)
            when (e
                    is FileNotFoundException
                        or DllNotFoundException
                        or TypeInitializationException
                        or PlatformNotSupportedException
            )
        {
            return false;
        }
    }
}
