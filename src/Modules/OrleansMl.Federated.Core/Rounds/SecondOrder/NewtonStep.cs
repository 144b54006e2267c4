using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Tables;

namespace OrleansMl.Federated.Core.Rounds.SecondOrder;

/// <summary>
/// Newton steps with memory. The curvature of earlier rounds fades, and stands in for their rows: a step moves as far as the new
/// cohort's rows outweigh those. The penalty and the prior pull towards the start weights.
/// </summary>
internal sealed class NewtonStep(
    FederatedSpec spec,
    NewtonLayout layout,
    TensorPlaces places,
    NewtonPrior? prior,
    AddedFeatures added
) : Newton(spec.Work.MaxExamples)
{
    private const double ClassPenalty = 1;
    private const double NumberPenalty = 5;

    /// <summary>The memory is at most this many passes over the devices, within limits, so that a long job follows a drift.</summary>
    private const double RememberedPasses = 2;
    private const double MinRememberedRounds = 5;

    /// <summary>Other people alone rarely move the predictions this far, so the start's examples count half once they have.</summary>
    private const double DriftDistance = 0.05;

    /// <summary>By this round, the memory has reached its limit.</summary>
    private const int SteadyRound = 1_000;

    private static readonly string[] Curvatures =
    [
        NewtonLayout.Total,
        NewtonLayout.Sums,
        NewtonLayout.Squares,
        NewtonLayout.Pairs,
    ];

    /// <summary>At the weights and biases, the slot has their start values. At the other tensors, it has their remembered sums.</summary>
    public override IReadOnlyList<StrategySlot> Slots { get; } = [new("memory")];

    public override void Apply(in StrategyWindow window)
    {
        var memory = window.Slots[0];
        var rows = window.Totals.A;
        var (fade, rounds, passes, addedPasses) = FindMemory(window.Totals);
        var penalty = layout.PredictsNumber ? NumberPenalty : ClassPenalty * layout.Twins;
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
            if (window.Totals.Step == 1)
                memory[bias] = window.Weights[bias];
            var biasGradient = -rows * window.Delta[bias];
            var curvature = ReadCurvature(memory, output);
            curvature.AddPenalty(gradient, moved, addedPasses * penalty);

            if (prior is not null)
            {
                var earlier = curvature.Without(added);
                var biasMoved = window.Weights[bias] - memory[bias];
                var distance = layout.Twins * earlier.Measure(moved, biasMoved) / (rows * rounds);
                var weight = CountPriorExamples(window.Totals, distance) / (rows * rounds);
                var (pull, biasPull) = earlier.Multiply(moved, biasMoved);
                for (var i = 0; i < gradient.Length; i++)
                    gradient[i] += addedPasses * weight * pull[i];
                biasGradient += addedPasses * weight * biasPull;
                curvature = curvature.Add(earlier, passes * weight);
            }

            var (step, biasStep) = curvature.Solve(
                gradient,
                biasGradient,
                passes * penalty,
                rounds
            );
            for (var i = 0; i < weights.Length; i++)
                weights[i] = (float)(weights[i] - step[i]);
            window.Weights[bias] = (float)(window.Weights[bias] - biasStep);
        }
    }

    public override double? FindDistance(double[] memory, RoundTotals totals, double[] change)
    {
        var squares = Enumerable
            .Range(0, layout.Outputs)
            .Sum(output =>
                ReadCurvature(memory, output)
                    .Measure(
                        change[places.Of(layout.Weights, output)],
                        change[places.Of(layout.Biases, output)][0]
                    )
            );
        return Math.Sqrt(squares / (totals.A * FindMemory(totals).Rounds))
            * (layout.PredictsNumber ? layout.Head.TargetScale : 1);
    }

    private Curvature ReadCurvature(ReadOnlySpan<double> memory, int output) =>
        new(
            layout,
            memory[places.Of(NewtonLayout.Total, output)][0],
            memory[places.Of(NewtonLayout.Sums, output)].ToArray(),
            memory[places.Of(NewtonLayout.Squares, output)].ToArray(),
            memory[places.Of(NewtonLayout.Pairs, output)].ToArray()
        );

    /// <summary>Returns how many of the start's examples still count.</summary>
    /// <param name="distance">How far the predictions for them have moved, as twice the loss that this would add.</param>
    private double CountPriorExamples(RoundTotals totals, double distance)
    {
        var examples = prior!.Examples ?? NewtonPrior.CountDistinct(totals, spec.Stop.Rounds);

        // A new input can take over from the others. That is no drift, and the apps without it still need them.
        return added.Inputs.Count > 0 ? examples : examples / (1 + (distance / DriftDistance));
    }

    /// <summary>
    /// Returns the weight of the earlier rounds, and the rounds remembered with this one. Rows that are remembered several times must not
    /// outweigh the penalty and the prior, so those count once per remembered pass. The memory lacks the added passes.
    /// </summary>
    private (double Fade, double Rounds, double Passes, double AddedPasses) FindMemory(
        RoundTotals totals
    )
    {
        var roundsPerPass = totals.RoundsPerPass();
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

        return (fade, rounds, PassesOf(rounds), PassesOf(rounds) - (fade * PassesOf(earlier)));

        double PassesOf(double remembered) => Math.Max(1, remembered / roundsPerPass);
    }
}
