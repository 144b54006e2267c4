using System.Collections.Concurrent;

namespace OrleansMl.Core.Federated.Rounds.Robust;

/// <summary>
/// The products of a round's updates with each other, and so their distances. It is all that the rules which weigh whole updates
/// need: the updates themselves are read once for it, and once more for the result.
/// </summary>
/// <remarks>
/// The product of two 32-bit floats is exact in 64 bits, and only their sums are rounded: a distance is off by some 1e-15 of the
/// larger of both squared norms. An update's products don't depend on its place among the others. Memory: 4 · updates² bytes
/// for each stripe, 32 MiB at most with up to 2,800 updates, and a window of coordinates a thread.
/// </remarks>
public sealed class GramMatrix
{
    /// <summary>
    /// Stripes of coordinates that threads work on without waiting for each other. Each has products of its own: with over 500
    /// updates there are fewer, for <see cref="StripeBytes"/>.
    /// </summary>
    private const int MostStripes = 32;

    private const int StripeBytes = 32 << 20;

    private readonly double[] _products;

    private GramMatrix(int count, double[] products, ulong[] fingerprints)
    {
        Count = count;
        _products = products;
        Order = new int[count];
        for (var i = 0; i < count; i++)
            Order[i] = i;
        Array.Sort(
            Order,
            (a, b) =>
                this[a, a] != this[b, b]
                    ? this[a, a].CompareTo(this[b, b])
                    : fingerprints[a].CompareTo(fingerprints[b])
        );
    }

    /// <summary>Updates.</summary>
    public int Count { get; }

    /// <summary>
    /// The updates' numbers by their norms, equal ones by a fingerprint of their content: an order that belongs to the updates.
    /// Who sums or chooses in it gets the same bits whichever update was first.
    /// </summary>
    internal int[] Order { get; }

    /// <summary>The product of two updates.</summary>
    public double this[int first, int second] =>
        first >= second
            ? _products[GramStripe.Pairs(first) + second]
            : _products[GramStripe.Pairs(second) + first];

    /// <summary>The squared distance of two updates; never below 0.</summary>
    public double SquaredDistance(int first, int second) =>
        first == second
            ? 0
            : Math.Max(0, this[first, first] + this[second, second] - (2 * this[first, second]));

    /// <summary>Multiplies every update with every other.</summary>
    /// <param name="updates">At least one.</param>
    /// <param name="workers">Do the work. Their number changes no bit: a stripe of coordinates belongs to one thread, and what stripes give is added in their order.</param>
    /// <param name="cancellationToken">Ends it between two windows.</param>
    public static GramMatrix Of(
        IUpdateWindows updates,
        IWorkers workers,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(updates);
        ArgumentNullException.ThrowIfNull(workers);
        var slices = (updates.Elements + GramStripe.Slice - 1) / GramStripe.Slice;
        var most = Math.Clamp(
            StripeBytes / (GramStripe.Pairs(updates.Count) * sizeof(double)),
            1,
            MostStripes
        );
        var length = (slices + most - 1) / most * GramStripe.Slice;
        var stripes = new GramStripe[length == 0 ? 0 : (updates.Elements + length - 1) / length];
        var idle = new ConcurrentBag<GramStripe.Scratch>();
        workers.ForEach(
            stripes.Length,
            number =>
            {
                if (!idle.TryTake(out var scratch))
                    scratch = new GramStripe.Scratch(updates.Count, length);
                var begin = number * length;
                stripes[number] = GramStripe.Of(
                    updates,
                    begin,
                    Math.Min(begin + length, updates.Elements),
                    scratch,
                    cancellationToken
                );
                idle.Add(scratch);
            }
        );
        var products = new double[GramStripe.Pairs(updates.Count)];
        var fingerprints = new ulong[updates.Count];
        foreach (var stripe in stripes)
        {
            for (var i = 0; i < products.Length; i++)
                products[i] += stripe.Products[i];
            for (var i = 0; i < fingerprints.Length; i++)
                fingerprints[i] = Fingerprint.Join(fingerprints[i], stripe.Fingerprints[i].Value);
        }
        return new GramMatrix(updates.Count, products, fingerprints);
    }
}
