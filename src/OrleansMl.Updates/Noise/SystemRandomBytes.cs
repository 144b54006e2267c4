using System.Security.Cryptography;

namespace OrleansMl.Updates.Noise;

/// <summary>The operating system's generator: no seed, no state to save or to replay.</summary>
internal sealed class SystemRandomBytes : IRandomBytes
{
    private SystemRandomBytes() { }

    /// <summary>The singleton.</summary>
    public static SystemRandomBytes Instance { get; } = new();

    /// <inheritdoc/>
    public void Fill(Span<byte> bytes) => RandomNumberGenerator.Fill(bytes);
}
