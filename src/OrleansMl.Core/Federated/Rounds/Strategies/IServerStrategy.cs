namespace OrleansMl.Core.Federated.Rounds.Strategies;

/// <summary>
/// The server's side of a federated algorithm: how much an update counts, and what their sum does to the weights. Immutable. What
/// needs a power or a logarithm is computed when an update comes and kept with it; the step itself is made of operations that
/// every processor rounds alike, so that a round repeated anywhere ends in the same bits.
/// </summary>
public interface IServerStrategy
{
    /// <summary>Its <c>type</c> in a job's configuration.</summary>
    string Name { get; }

    /// <summary>Sets of tensors in an update: 1, or 2 with changes of SCAFFOLD's control beside those of the weights.</summary>
    int Sums { get; }

    /// <summary>Numbers for each weight that are kept between rounds.</summary>
    IReadOnlyList<StrategySlot> Slots { get; }

    /// <summary>No update's coefficient is larger: what a round's scale follows from.</summary>
    double MaxCoefficient { get; }

    /// <summary>How much an update counts. Asked once, when it comes; the answer is kept with it.</summary>
    /// <param name="facts">Examples, steps, loss and norm are read.</param>
    /// <param name="staleness">Versions since the one that the device began with; 0 but in buffered rounds.</param>
    /// <exception cref="InvalidDataException">The facts can't be: no examples, or a loss that is no number where it is needed. The message names what was expected and what came.</exception>
    Contribution Weigh(UpdateFacts facts, int staleness);

    /// <summary>The mean change is this times <c>Σ coefficient · update</c>. A robust rule gives the change itself and doesn't ask.</summary>
    /// <param name="set">0: the weights. 1: the control.</param>
    /// <param name="totals">Of the round; at least one update.</param>
    double Factor(int set, RoundTotals totals);

    /// <summary>The server's step on a window of the weights and slots, in place.</summary>
    void Apply(in StrategyWindow window);
}
