using OrleansMl.Updates.Noise;

namespace OrleansMl.Federated.Tests.Privacy;

/// <summary>Reproducible random bytes, for tests only.</summary>
internal sealed class SeededBytes(int seed) : IRandomBytes
{
    private readonly Random _random = new(seed);

    public void Fill(Span<byte> bytes) => _random.NextBytes(bytes);
}
