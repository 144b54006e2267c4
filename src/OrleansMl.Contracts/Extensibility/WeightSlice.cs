using static System.FormattableString;

namespace OrleansMl.Contracts.Extensibility;

/// <summary>Consecutive weights of one tensor. Large tensors are split, so that memory use does not grow with the model.</summary>
/// <param name="state">The strategy's state: one block after the other, each as long as <see cref="Weights"/>.</param>
public readonly ref struct WeightSlice(Span<double> state)
{
    private readonly Span<double> _state = state;

    /// <summary>The tensor's name.</summary>
    public required string Tensor { get; init; }

    /// <summary>The index of the slice's first weight in the flattened tensor.</summary>
    public long Offset { get; init; }

    /// <summary>The round's number, from 1. Failed rounds are counted too.</summary>
    public int Round { get; init; }

    /// <summary>The job's <c>strategy.parameters</c>, including the defaults.</summary>
    public required IReadOnlyDictionary<string, double> Parameters { get; init; }

    /// <summary>The global weights, to be changed in place.</summary>
    public required Span<float> Weights { get; init; }

    /// <summary>The devices' aggregated change of each weight. Adding it to <see cref="Weights"/> gives FedAvg.</summary>
    public required ReadOnlySpan<double> Delta { get; init; }

    /// <summary>Returns one stored value per weight, to be changed in place. The values are 0 before the first round.</summary>
    /// <param name="index">From 0 to <see cref="IFederatedStrategy.StateCount"/> minus 1.</param>
    public Span<double> State(int index) =>
        index >= 0 && (index + 1L) * Weights.Length <= _state.Length
            ? _state.Slice(index * Weights.Length, Weights.Length)
            : throw new ArgumentOutOfRangeException(
                nameof(index),
                Invariant(
                    $"Expected an index below the strategy's {nameof(IFederatedStrategy.StateCount)}, got {index}."
                )
            );
}
