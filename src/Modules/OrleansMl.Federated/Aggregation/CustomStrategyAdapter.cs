using System.Buffers;
using OrleansMl.Contracts.Extensibility;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Aggregation;

/// <summary>Splits each window at tensor boundaries and passes the slices to a host's strategy.</summary>
internal sealed class CustomStrategyAdapter(
    IFederatedStrategy strategy,
    StrategySpec spec,
    UpdateLayout layout,
    int maxExamples
) : MeanStrategy(maxExamples)
{
    public override string Name => spec.Name!;

    public override IReadOnlyList<StrategySlot> Slots { get; } =
    [
        .. Enumerable
            .Range(0, strategy.StateCount)
            .Select(index => new StrategySlot($"state{index}")),
    ];

    public override void Apply(in StrategyWindow window)
    {
        using var buffer = MemoryPool<double>.Shared.Rent(window.Weights.Length * Slots.Count);
        var start = 0;
        foreach (var (tensor, offset, count) in layout.Pieces(window.Offset, window.Weights.Length))
        {
            var slice = new WeightSlice(buffer.Memory.Span[..(count * Slots.Count)])
            {
                Tensor = layout.Tensors[tensor].Name,
                Offset = offset,
                Round = window.Totals.Round,
                Parameters = spec.Parameters,
                Weights = window.Weights.Slice(start, count),
                Delta = window.Delta.Slice(start, count),
            };

            for (var slot = 0; slot < Slots.Count; slot++)
                window.Slots[slot].Slice(start, count).CopyTo(slice.State(slot));
            ApplyTo(slice);
            for (var slot = 0; slot < Slots.Count; slot++)
                slice.State(slot).CopyTo(window.Slots[slot][start..]);

            start += count;
        }
    }

    private void ApplyTo(WeightSlice slice)
    {
        try
        {
            strategy.Apply(slice);
        }
        catch (Exception error)
        {
            // Strategies are deterministic, so the round fails without a retry.
            throw new InvalidOperationException(
                $"The strategy '{Name}' failed on the tensor '{slice.Tensor}': {error.Message}",
                error
            );
        }
    }
}
