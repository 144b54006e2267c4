namespace OrleansMl.Core.Averaging;

/// <summary>
/// The server side of a federated algorithm: weights each update and applies their sum to the model. Immutable. Powers and logarithms are
/// computed on arrival and stored with the update. The step uses only operations that all CPUs round identically, so a replayed round is
/// bit-identical anywhere.
/// </summary>
public interface IServerStrategy
{
    /// <summary>The strategy's <c>type</c> in a job's configuration.</summary>
    string Name { get; }

    /// <summary>Tensor sets per update: 1, or 2 if it includes SCAFFOLD's control variate deltas.</summary>
    int Sums { get; }

    /// <summary>Per-weight optimizer state kept between rounds.</summary>
    IReadOnlyList<StrategySlot> Slots { get; }

    /// <summary>The upper bound on update coefficients, which determines a round's fixed-point scale.</summary>
    double MaxCoefficient { get; }

    /// <summary>Whether <see cref="Apply"/> must get the whole model as one window.</summary>
    bool NeedsAllWeights => false;

    /// <summary>Computes an update's weights. Called once on arrival; the result is stored with the update.</summary>
    /// <param name="metadata">Supplies the example count, steps, loss and norm.</param>
    /// <param name="staleness">Versions since the device's base version. 0 except in buffered rounds.</param>
    /// <exception cref="InvalidDataException">The metadata is invalid: no examples, or a NaN loss where one is required. The message gives the expected and actual values.</exception>
    Contribution Weigh(UpdateMetadata metadata, int staleness);

    /// <summary>Returns the factor that turns <c>Σ coefficient · update</c> into the mean delta. Robust rules compute the delta directly and do not use it.</summary>
    /// <param name="set">0 for the weights, 1 for the control variate.</param>
    /// <param name="totals">The round's totals, covering at least one update.</param>
    double Factor(int set, RoundTotals totals);

    /// <summary>Applies the server step in place to a window of the weights and slots.</summary>
    void Apply(in StrategyWindow window);
}
