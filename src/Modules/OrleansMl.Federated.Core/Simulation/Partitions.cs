using OrleansMl.Contracts;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>
/// Partitions a dataset among simulated devices, as example indices per device. No example is assigned twice; a few may be left over if they do
/// not divide evenly. Deterministic for a given seed.
/// </summary>
public static class Partitions
{
    // The shared random stream's index; device streams start at 0.
    private const long OfAll = -1;

    /// <summary>Shuffles and splits the examples evenly (IID).</summary>
    /// <param name="examples">The dataset's example count.</param>
    /// <param name="devices">1 to <paramref name="examples"/>.</param>
    public static int[][] Even(int examples, int devices, long seed)
    {
        Check(examples, devices);
        var order = Shuffled(examples, seed);
        return Cut(order, devices);
    }

    /// <summary>Sorts by class, cuts into shards and assigns them at random. With two shards each, most devices have two classes (McMahan et al. 2017, section 3).</summary>
    /// <param name="classes">Each example's class.</param>
    /// <param name="devices">1 or more.</param>
    /// <param name="pieces">Shards per device, at least 1. There must be at least as many examples as shards.</param>
    /// <param name="seed">Seeds the order within each class and the order of the shards.</param>
    public static int[][] Shards(ReadOnlySpan<int> classes, int devices, int pieces, long seed)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(pieces, 1);
        Check(classes.Length, (long)devices * pieces);
        var keys = classes.ToArray();
        // A stable sort of a shuffled order: within a class the examples are mixed.
        int[] sorted = [.. Shuffled(classes.Length, seed).OrderBy(example => keys[example])];
        var shards = Cut(sorted, devices * pieces);
        var order = Shuffled(shards.Length, seed + 1);
        return
        [
            .. Enumerable
                .Range(0, devices)
                .Select(device =>
                    Enumerable
                        .Range(device * pieces, pieces)
                        .SelectMany(piece => shards[order[piece]])
                        .ToArray()
                ),
        ];
    }

    /// <summary>
    /// Gives each device equally many examples, with class proportions drawn from a Dirichlet distribution centered on the dataset's (Hsu et
    /// al. 2019, section 3). If a class runs out, the device's other classes fill in.
    /// </summary>
    /// <param name="classes">Each example's zero-based class.</param>
    /// <param name="devices">1 to the number of examples.</param>
    /// <param name="concentration">α, above 0. Large values give similar distributions; small values give one class per device.</param>
    public static int[][] Dirichlet(
        ReadOnlySpan<int> classes,
        int devices,
        double concentration,
        long seed
    )
    {
        Check(classes.Length, devices);
        if (!(concentration > 0 && double.IsFinite(concentration)))
            throw new ArgumentOutOfRangeException(
                nameof(concentration),
                concentration,
                "The Dirichlet concentration parameter must be a number above 0."
            );
        var keys = classes.ToArray();
        Stack<int>[] left =
        [
            .. Shuffled(classes.Length, seed)
                .GroupBy(example => keys[example])
                .OrderBy(group => group.Key)
                .Select(group => new Stack<int>(group)),
        ];
        double[] prior = [.. left.Select(group => (double)group.Count / keys.Length)];
        var each = classes.Length / devices;
        var dealt = new int[devices][];
        for (var device = 0; device < devices; device++)
        {
            var random = SplitMix64.For(seed, RandomPurpose.Order, device);
            var mixture = DirichletMixture.Draw(prior, concentration, ref random);
            dealt[device] = new int[each];
            for (var i = 0; i < each; i++)
                dealt[device][i] = left[Choose(mixture, left, ref random)].Pop();
        }
        return dealt;
    }

    /// <summary>Keeps examples with the same value, such as one person's, on one device. Groups are assigned in turn, largest first.</summary>
    /// <param name="values">Each example's group value.</param>
    /// <param name="devices">1 to the number of different values.</param>
    public static int[][] ByValue(IReadOnlyList<string> values, int devices)
    {
        ArgumentNullException.ThrowIfNull(values);
        var groups = Enumerable
            .Range(0, values.Count)
            .GroupBy(example => values[example], StringComparer.Ordinal)
            .OrderByDescending(group => group.Count())
            .ThenBy(group => group.Key, StringComparer.Ordinal)
            .ToList();
        Check(groups.Count, devices, "distinct values");
        return
        [
            .. Enumerable
                .Range(0, devices)
                .Select(device =>
                    groups
                        .Where((_, place) => place % devices == device)
                        .SelectMany(group => group)
                        .ToArray()
                ),
        ];
    }

    private static int Choose(double[] mixture, Stack<int>[] left, ref SplitMix64 random)
    {
        var all = 0.0;
        for (var c = 0; c < left.Length; c++)
            all += left[c].Count > 0 ? mixture[c] : 0;
        if (all <= 0)
        {
            // The device's classes are exhausted, so switch to the class with the most examples left.
            var largest = Array.IndexOf(left, left.MaxBy(static group => group.Count));
            mixture[largest] = 1;
            all = 1;
        }
        var chosen = 0;
        var at = random.NextDouble() * all;
        for (var c = 0; c < left.Length; c++)
        {
            if (left[c].Count == 0 || mixture[c] <= 0)
                continue;
            chosen = c;
            at -= mixture[c];
            if (at < 0)
                break;
        }
        return chosen;
    }

    private static int[][] Cut(int[] order, int pieces)
    {
        var each = order.Length / pieces;
        return [.. Enumerable.Range(0, pieces).Select(p => order[(p * each)..((p + 1) * each)])];
    }

    private static int[] Shuffled(int count, long seed)
    {
        var random = SplitMix64.For(seed, RandomPurpose.Order, OfAll);
        int[] order = [.. Enumerable.Range(0, count)];
        for (var i = count - 1; i > 0; i--)
        {
            var other = (int)random.NextBelow(i + 1);
            (order[i], order[other]) = (order[other], order[i]);
        }
        return order;
    }

    private static void Check(int there, long needed, string what = "examples")
    {
        if (needed < 1 || needed > there)
            throw new InvalidInputException(
                $"devices: Cannot split {there} {what} into {needed} partitions. The number of partitions must be between 1 and {there}."
            );
    }
}
