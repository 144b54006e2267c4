using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Tests.Increments;

/// <summary>A row with <c>y = 10 + 2a - b + shift + noise</c>, where the inputs and the noise are standard normal.</summary>
internal sealed record Observation(int Time, double A, double B, double Y)
{
    /// <summary>The class, which replaces <see cref="Y"/> as the target.</summary>
    public string? Label { get; init; }

    /// <summary>The value of a further, categorical input.</summary>
    public string? Category { get; init; }

    public double? Weight { get; init; }

    public static List<Observation> Draw(int count, int seed, int start = 0, double shift = 0)
    {
        var random = CreateRandom(seed);
        return
        [
            .. Enumerable
                .Range(start, count)
                .Select(time =>
                {
                    var (a, b) = (Normal(random), Normal(random));
                    return new Observation(time, a, b, 10 + (2 * a) - b + shift + Normal(random));
                }),
        ];
    }

    /// <summary>The sequences of neighboring seeds of <see cref="Random"/> are correlated, so the seed is hashed first.</summary>
    public static Random CreateRandom(int seed) =>
        new((int)(new SplitMix64((ulong)seed).NextDouble() * int.MaxValue));

    public static double Normal(Random random) =>
        Math.Sqrt(-2 * Math.Log(1 - random.NextDouble()))
        * Math.Cos(Math.Tau * random.NextDouble());
}
