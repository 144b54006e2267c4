using OrleansMl.Updates.Noise;

namespace OrleansMl.Federated.Rounds;

/// <summary>Adds Gaussian noise with the same standard deviation to all of a round's sums.</summary>
/// <param name="deviation">In units of the sums.</param>
internal sealed class SumNoise(double deviation) : ISumNoise
{
    private readonly DiscreteGaussian _noise = new();

    public void Add(Span<long> sums) => _noise.Add(sums, deviation);
}
