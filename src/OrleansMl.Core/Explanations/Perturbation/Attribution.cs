namespace OrleansMl.Core.Explanations.Perturbation;

/// <summary>
/// Attributes a value to players, such as a model's output to a row's features. Coalitions are represented as masks and evaluated in batches.
/// Deterministic for the same values and seed.
/// </summary>
public static class Attribution
{
    /// <summary>
    /// Computes each player's occlusion effect, v(all) − v(all but i), in only n + 2 evaluations. If players interact, the effects do not sum
    /// to v(all) − v(none) (Zeiler and Fergus, Visualizing and Understanding Convolutional Networks, ECCV 2014).
    /// </summary>
    /// <param name="players">The number of players, at least 1.</param>
    /// <param name="values">Evaluates a batch of coalitions, in order.</param>
    public static async ValueTask<AttributionResult> OcclusionAsync(
        int players,
        Func<IReadOnlyList<bool[]>, ValueTask<double[]>> values
    )
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(players, 1);
        ArgumentNullException.ThrowIfNull(values);
        var masks = new bool[players + 2][];
        masks[0] = All(players);
        masks[1] = new bool[players];
        for (var i = 0; i < players; i++)
        {
            masks[i + 2] = All(players);
            masks[i + 2][i] = false;
        }
        var v = await values(masks);
        return new(v[0], v[1], [.. v.Skip(2).Select(without => v[0] - without)]);
    }

    /// <summary>
    /// Estimates Shapley values as each player's mean marginal contribution over sampled permutations (Castro, Gómez and Tejada, Computers and
    /// Operations Research 36(5), 2009; Štrumbelj and Kononenko, Knowledge and Information Systems 41(3), 2014; for model explanation, Lundberg
    /// and Lee, NIPS 2017). Every second permutation reverses the previous one, which cancels much of the error (Mitchell et al., JMLR 23,
    /// 2022). The values always sum to v(all) − v(none), because each permutation's contributions do. Costs orders · (players − 1) + 2
    /// evaluations.
    /// </summary>
    /// <param name="players">The number of players, at least 1.</param>
    /// <param name="orders">The number of permutations, at least 1.</param>
    /// <param name="values">Evaluates a batch of coalitions, in order.</param>
    public static async ValueTask<AttributionResult> ShapleyAsync(
        int players,
        int orders,
        long seed,
        Func<IReadOnlyList<bool[]>, ValueTask<double[]>> values
    )
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(players, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(orders, 1);
        ArgumentNullException.ThrowIfNull(values);
        var ends = await values([All(players), new bool[players]]);
        var sums = new double[players];
        var random = new PermutationSource(players, seed);
        for (var order = 0; order < orders; order++)
        {
            var permutation = order % 2 == 0 ? random.Next() : random.Reverse();
            var masks = new bool[players - 1][];
            var mask = new bool[players];
            for (var i = 0; i < masks.Length; i++)
            {
                mask[permutation[i]] = true;
                masks[i] = [.. mask];
            }
            var v = masks.Length == 0 ? [] : await values(masks);
            var before = ends[1];
            for (var i = 0; i < players; i++)
            {
                var after = i < v.Length ? v[i] : ends[0];
                sums[permutation[i]] += after - before;
                before = after;
            }
        }
        return new(ends[0], ends[1], [.. sums.Select(sum => sum / orders)]);
    }

    private static bool[] All(int players)
    {
        var mask = new bool[players];
        Array.Fill(mask, true);
        return mask;
    }
}
