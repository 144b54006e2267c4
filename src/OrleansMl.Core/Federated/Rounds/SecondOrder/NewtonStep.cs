using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Rounds.Strategies;

namespace OrleansMl.Core.Federated.Rounds.SecondOrder;

/// <summary>
/// Newton steps with memory. The curvature of earlier rounds fades, and stands in for their rows: a step moves as far as the new
/// cohort's rows outweigh those. The penalty pulls towards the start weights.
/// </summary>
internal sealed class NewtonStep(FederatedSpec spec, NewtonLayout layout, TensorPlaces places)
    : Newton(spec.Work.MaxExamples)
{
    private const double ClassPenalty = 1;
    private const double NumberPenalty = 5;

    /// <summary>The memory is at most this many passes over the devices, within limits, so that a long job follows a drift.</summary>
    private const double RememberedPasses = 2;
    private const double MinRememberedRounds = 5;

    /// <summary>By this round, the memory has reached its limit.</summary>
    private const int SteadyRound = 1_000;

    private static readonly string[] Curvatures =
    [
        NewtonLayout.Total,
        NewtonLayout.Sums,
        NewtonLayout.Squares,
        NewtonLayout.Pairs,
    ];

    /// <summary>At the weights, the slot has their start values. At the other tensors, it has their remembered sums.</summary>
    public override IReadOnlyList<StrategySlot> Slots { get; } = [new("memory")];

    public override void Apply(in StrategyWindow window)
    {
        var memory = window.Slots[0];
        var rows = window.Totals.A;
        var (fade, rounds, penalty, addedPenalty) = FindMemory(window.Totals);
        for (var output = 0; output < layout.Outputs; output++)
        {
            // Devices take a gradient step with the rate 1, so an update is the negative of their means.
            foreach (var place in Curvatures.Select(name => places.Of(name, output)))
                for (var i = place.Start.Value; i < place.End.Value; i++)
                    memory[i] = (fade * memory[i]) - (rows * window.Delta[i]);

            var own = places.Of(layout.Weights, output);
            var weights = window.Weights[own];
            var starts = memory[own];
            var gradient = new double[weights.Length];
            var moved = new double[weights.Length];
            for (var i = 0; i < weights.Length; i++)
            {
                if (window.Totals.Step == 1)
                    starts[i] = weights[i];
                gradient[i] = -rows * window.Delta[own][i];
                moved[i] = weights[i] - starts[i];
            }

            var bias = places.Of(layout.Biases, output).Start.Value;
            var curvature = new Curvature(
                layout,
                memory[places.Of(NewtonLayout.Total, output)][0],
                memory[places.Of(NewtonLayout.Sums, output)].ToArray(),
                memory[places.Of(NewtonLayout.Squares, output)].ToArray(),
                memory[places.Of(NewtonLayout.Pairs, output)].ToArray()
            );
            curvature.AddPenalty(gradient, moved, addedPenalty);
            var (step, biasStep) = curvature.Solve(
                gradient,
                -rows * window.Delta[bias],
                penalty,
                rounds
            );
            for (var i = 0; i < weights.Length; i++)
                weights[i] = (float)(weights[i] - step[i]);
            window.Weights[bias] = (float)(window.Weights[bias] - biasStep);
        }
    }

    /// <summary>Returns the weight of the earlier rounds, the rounds remembered with this one, the penalty, and the part of it that the memory lacks.</summary>
    private (double Fade, double Rounds, double Penalty, double AddedPenalty) FindMemory(
        RoundTotals totals
    )
    {
        var roundsPerPass = Math.Max(1, (double)totals.Population / totals.Updates);
        var limit = Math.Clamp(
            RememberedPasses * roundsPerPass,
            MinRememberedRounds,
            MaxRememberedRounds
        );
        double fade = 0;
        double earlier = 0;
        double rounds = 0;
        for (var step = 1; step <= Math.Min(totals.Step, SteadyRound); step++)
        {
            // The curvature of a log loss changes with the weights, so it fades faster.
            var ratio = (step - 1.0) / step;
            fade = Math.Min(layout.PredictsNumber ? ratio : ratio * ratio, 1 - (1 / limit));
            earlier = rounds;
            rounds = (fade * rounds) + 1;
        }

        return (fade, rounds, PenaltyOf(rounds), PenaltyOf(rounds) - (fade * PenaltyOf(earlier)));

        // Rows that are remembered several times must not outweigh the penalty.
        double PenaltyOf(double remembered) =>
            (layout.PredictsNumber ? NumberPenalty : ClassPenalty * layout.Twins)
            * Math.Max(1, remembered / roundsPerPass);
    }
}
