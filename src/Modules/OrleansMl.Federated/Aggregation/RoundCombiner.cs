using System.Buffers;
using System.Collections.Concurrent;
using System.Globalization;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Rounds.Clusters;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Noise;

namespace OrleansMl.Federated.Aggregation;

/// <summary>
/// Aggregates a round: adds the partial sums and noise (or applies a robust rule instead), then takes the server optimizer step. Works window
/// by window, so memory is independent of model size. Without noise, the output is byte-for-byte deterministic.
/// </summary>
public static class RoundCombiner
{
    /// <summary>Computes the next global weights.</summary>
    /// <param name="input">The local input files.</param>
    /// <param name="strategy">The server optimizer.</param>
    /// <param name="rule">A robust aggregation rule over individual updates, or null for the weighted mean.</param>
    /// <param name="noise">Noise to add to the sums, or null.</param>
    /// <exception cref="ArgumentException">The sums, updates and strategy are incompatible.</exception>
    /// <exception cref="InvalidDataException">A file does not match the layout, or the step produced a non-finite weight.</exception>
    public static CombinedWeights Combine(
        RoundInput input,
        IServerStrategy strategy,
        IRobustRule? rule,
        ISumNoise? noise,
        IWorkers workers,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(input);
        ArgumentNullException.ThrowIfNull(strategy);
        ArgumentNullException.ThrowIfNull(workers);
        Check(input, strategy, rule, noise);
        using var files = new StepFiles(input, strategy);
        var step = new Step(input, strategy, files);
        if (rule is not null)
            rule.Combine(input.Updates!, step, workers, cancellationToken);
        else if (strategy.NeedsAllWeights)
            AddUp(input, strategy, noise, files, step, (0, (int)input.Layout.Elements));
        else
            workers.ForEach(RoundWindow.Count(input.Layout.Elements), window =>
            {
                cancellationToken.ThrowIfCancellationRequested();
                var place = RoundWindow.At(window, input.Layout.Elements);
                AddUp(input, strategy, noise, files, step, place);
            });
        return new CombinedWeights(files.Base, files.State, step.Norm());
    }

    private static void Check(
        RoundInput input,
        IServerStrategy strategy,
        IRobustRule? rule,
        ISumNoise? noise
    )
    {
        var elements = input.Layout.Elements;
        if (rule is not null)
        {
            if (input.Updates is not { } updates || updates.Elements != elements)
                throw new ArgumentException(
                    $"Robust aggregation requires individual updates with {elements} elements each; got {input.Updates?.Elements.ToString(CultureInfo.InvariantCulture) ?? "none"}.",
                    nameof(input)
                );
            if (strategy.Sums > 1 || noise is not null)
                throw new ArgumentException(
                    noise is not null
                        ? "Robust aggregation cannot be combined with central differential privacy."
                        : $"Robust aggregation cannot be combined with the strategy {strategy.Name}, which sends extra tensors with each update.",
                    nameof(rule)
                );
            return;
        }
        if (input.Totals.Updates < 1 || input.Sums.Count == 0)
            throw new ArgumentException(
                "A round without updates cannot be aggregated.",
                nameof(input)
            );
        foreach (var sum in input.Sums)
            if (sum.Elements != elements || sum.Sets != strategy.Sums)
                throw new ArgumentException(
                    $"The summed device updates have the wrong size. The strategy {strategy.Name} expects {strategy.Sums} arrays of {elements} elements, but received {sum.Sets} arrays of {sum.Elements} elements.",
                    nameof(input)
                );
    }

    private static void AddUp(
        RoundInput input,
        IServerStrategy strategy,
        ISumNoise? noise,
        StepFiles files,
        Step step,
        (long Offset, int Count) window
    )
    {
        var (offset, count) = window;
        var totals = ArrayPool<long>.Shared.Rent(count);
        var leaf = ArrayPool<long>.Shared.Rent(count);
        var deltas = ArrayPool<double>.Shared.Rent(count * strategy.Sums);
        try
        {
            for (var set = 0; set < strategy.Sums; set++)
            {
                var sums = totals.AsSpan(0, count);
                sums.Clear();
                foreach (var partial in input.Sums)
                {
                    partial.Read(set, offset, leaf.AsSpan(0, count));
                    for (var i = 0; i < sums.Length; i++)
                        sums[i] = unchecked(sums[i] + leaf[i]);
                }
                noise?.Add(sums);
                if (input.Correlated is { } correlated)
                    files.AddNoise(correlated, offset, sums);
                // The scale is a power of two, so it adds no rounding error beyond the factor's.
                var factor =
                    strategy.Factor(set, input.Totals)
                    / FixedPointScale.Unit(input.ScaleBits + (input.Correlated?.ExtraBits ?? 0));
                var delta = deltas.AsSpan(set * count, count);
                for (var i = 0; i < delta.Length; i++)
                    delta[i] = sums[i] * factor;
            }
            if (input.Shares.Count > 0)
                ClusterShares.Divide(
                    deltas.AsSpan(0, count),
                    offset,
                    input.Layout.Elements,
                    input.Shares
                );
            step.Take(
                offset,
                deltas.AsSpan(0, count),
                deltas.AsSpan(count, count * (strategy.Sums - 1))
            );
        }
        finally
        {
            ArrayPool<long>.Shared.Return(totals);
            ArrayPool<long>.Shared.Return(leaf);
            ArrayPool<double>.Shared.Return(deltas);
        }
    }

    /// <summary>Applies the server step to windows that arrive concurrently and in any order.</summary>
    private sealed class Step(RoundInput input, IServerStrategy strategy, StepFiles files)
        : IWindowSink
    {
        private readonly ConcurrentBag<(long Offset, double Squares)> _changes = [];

        public void Write(long offset, ReadOnlySpan<double> delta) => Take(offset, delta, []);

        public void Take(long offset, ReadOnlySpan<double> delta, ReadOnlySpan<double> control)
        {
            var count = delta.Length;
            var before = ArrayPool<float>.Shared.Rent(count);
            var after = ArrayPool<float>.Shared.Rent(count);
            var slots = ArrayPool<double>.Shared.Rent(count * strategy.Slots.Count);
            try
            {
                var weights = after.AsSpan(0, count);
                var kept = slots.AsSpan(0, count * strategy.Slots.Count);
                files.Read(offset, weights, kept);
                weights.CopyTo(before);
                strategy.Apply(
                    new StrategyWindow
                    {
                        Offset = offset,
                        Weights = weights,
                        Delta = delta,
                        Control = control,
                        Slots = new StrategySlots(kept, count),
                        Totals = input.Totals,
                    }
                );
                input.Statistics?.Average(input, offset, before.AsSpan(0, count), delta, weights);
                _changes.Add((offset, Squares(offset, before.AsSpan(0, count), weights)));
                files.Write(offset, weights, kept);
            }
            finally
            {
                ArrayPool<float>.Shared.Return(before);
                ArrayPool<float>.Shared.Return(after);
                ArrayPool<double>.Shared.Return(slots);
            }
        }

        /// <summary>Sums in offset order, so the result does not depend on completion order.</summary>
        public double Norm() =>
            Math.Sqrt(_changes.OrderBy(static c => c.Offset).Sum(static c => c.Squares));

        private double Squares(long offset, ReadOnlySpan<float> before, ReadOnlySpan<float> after)
        {
            var squares = 0.0;
            for (var i = 0; i < after.Length; i++)
            {
                if (!float.IsFinite(after[i]))
                    throw new InvalidDataException(
                        $"Training diverged: a weight in the tensor '{NameOf(input.Layout, offset + i)}' became {after[i]} in this round. Try a smaller learning rate on the devices or in the server's strategy ({strategy.Name})."
                    );
                var change = (double)after[i] - before[i];
                squares += change * change;
            }
            return squares;
        }

        private static string NameOf(UpdateLayout layout, long element) =>
            layout.Tensors[layout.Pieces(element, 1).Single().Tensor].Name;
    }
}
