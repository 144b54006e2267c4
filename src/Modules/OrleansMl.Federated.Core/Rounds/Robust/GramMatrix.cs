using System.Collections.Concurrent;
using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>
/// The pairwise dot products of a round's updates, from which their distances follow. Rules that weight whole updates need nothing else, so
/// updates are read once for this matrix and once for the result.
/// </summary>
/// <remarks>
/// Products of 32-bit floats are exact in 64 bits and only sums are rounded, so a distance's error is about 1e-15 of the larger squared norm.
/// The products do not depend on update order. Memory: 4 · updates² bytes per stripe (at most 32 MiB for up to 2,800 updates), plus one
/// coordinate window per thread.
/// </remarks>
public sealed class GramMatrix
{
    /// <summary>
    /// The maximum number of coordinate stripes that threads process independently. Each has its own products, so above 500 updates fewer are
    /// used, to fit <see cref="StripeBytes"/>.
    /// </summary>
    private const int MaxStripes = 32;

    private const int StripeBytes = 32 << 20;

    private readonly double[] _products;

    private GramMatrix(int count, double[] products, ulong[] fingerprints)
    {
        Count = count;
        _products = products;
        Order = new int[count];
        for (var i = 0; i < count; i++)
            Order[i] = i;
        Array.Sort(Order, (a, b) =>
            this[a, a] != this[b, b]
                ? this[a, a].CompareTo(this[b, b])
                : fingerprints[a].CompareTo(fingerprints[b])
        );
    }

    /// <summary>The number of updates.</summary>
    public int Count { get; }

    /// <summary>The update indices sorted by norm, then by content fingerprint. Summing or selecting in this order gives bit-identical results for any arrival order.</summary>
    internal int[] Order { get; }

    /// <summary>The dot product of two updates.</summary>
    public double this[int first, int second] =>
        first >= second
            ? _products[GramStripe.Pairs(first) + second]
            : _products[GramStripe.Pairs(second) + first];

    /// <summary>The squared distance of two updates; never below 0.</summary>
    public double SquaredDistance(int first, int second) =>
        first == second
            ? 0
            : Math.Max(0, this[first, first] + this[second, second] - (2 * this[first, second]));

    /// <summary>Computes all pairwise dot products.</summary>
    /// <param name="updates">At least one.</param>
    /// <param name="workers">The worker threads. Their number does not affect the result: each stripe runs on one thread, and stripes are added in order.</param>
    public static GramMatrix Of(
        IUpdateWindows updates,
        IWorkers workers,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(updates);
        ArgumentNullException.ThrowIfNull(workers);
        var slices = (updates.Elements + GramStripe.Slice - 1) / GramStripe.Slice;
        var max = Math.Clamp(
            StripeBytes / (GramStripe.Pairs(updates.Count) * sizeof(double)),
            1,
            MaxStripes
        );
        var length = (slices + max - 1) / max * GramStripe.Slice;
        var stripes = new GramStripe[length == 0 ? 0 : (updates.Elements + length - 1) / length];
        var idle = new ConcurrentBag<GramStripe.Scratch>();
        workers.ForEach(stripes.Length, number =>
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
        });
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
