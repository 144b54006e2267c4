namespace OrleansMl.Federated.Tests.Rounds.Robust;

internal static class SampleUpdates
{
    public static float[][] Normal(int count, int elements, int seed)
    {
        var random = new Random(seed);
        return [.. Enumerable.Range(0, count).Select(_ => Normal(elements, random))];
    }

    /// <summary>With many equal values, equal updates, zeros of both signs, and some that are far out.</summary>
    public static float[][] Awkward(int count, int elements, int seed)
    {
        var random = new Random(seed);
        var updates = new float[count][];
        for (var i = 0; i < count; i++)
            updates[i] = random.Next(5) switch
            {
                0 when i > 0 => [.. updates[random.Next(i)]],
                1 => [.. Normal(elements, random).Select(static value => value * 1e12f)],
                2 => [.. Normal(elements, random).Select(static value => -0f * MathF.Abs(value))],
                _ => [.. Normal(elements, random).Select(static value => MathF.Round(value))],
            };
        return updates;
    }

    /// <summary>Generates honest updates around a common mean, followed by malicious ones scaled by a factor.</summary>
    /// <param name="factor">−1: signs flipped.</param>
    public static float[][] Attacked(int honest, int attackers, float factor, int elements)
    {
        var random = new Random(7);
        var shared = Normal(elements, random);
        return
        [
            .. Enumerable
                .Range(0, honest + attackers)
                .Select(i =>
                    Normal(elements, random)
                        .Zip(shared, (own, common) =>
                            (common + (0.1f * own)) * (i < honest ? 1 : factor)
                        )
                        .ToArray()
                ),
        ];
    }

    private static float[] Normal(int elements, Random random) =>
        [
            .. Enumerable
                .Range(0, elements)
                .Select(_ =>
                    (float)(
                        Math.Sqrt(-2 * Math.Log(1 - random.NextDouble()))
                        * Math.Cos(2 * Math.PI * random.NextDouble())
                    )
                ),
        ];
}
