using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Validation;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>Records how long each member trained on each fold, and derives the length of the member's final fit.</summary>
/// <param name="members">The number of members.</param>
internal sealed class FoldLengths(int members)
{
    private readonly List<double> _lengths = [];
    private readonly List<IReadOnlyList<int>> _rounds = [];

    /// <summary>The epochs or mean boosting rounds of each fit, by fold and then by member.</summary>
    public IReadOnlyList<double> Lengths => _lengths;

    /// <summary>Each fit's boosting rounds by output; empty for a network.</summary>
    public IReadOnlyList<IReadOnlyList<int>> Rounds => _rounds;

    /// <summary>Adds the next fit.</summary>
    public void Add(double length, IReadOnlyList<int> rounds)
    {
        _lengths.Add(length);
        _rounds.Add(rounds);
    }

    /// <summary>Adds the fits of a checkpoint.</summary>
    public void Restore(FitCheckpoint checkpoint)
    {
        for (var i = 0; i < checkpoint.Lengths.Count; i++)
            Add(checkpoint.Lengths[i], checkpoint.Rounds[i]);
    }

    /// <summary>Replaces a member's early stopping with the folds' average: of the epochs, or of each output's boosting rounds.</summary>
    /// <param name="rowsFactor">The final fit's rows as a multiple of those in the folds.</param>
    public TrainingPlan ApplyTo(TrainingPlan plan, int member, double rowsFactor = 1)
    {
        int[] fits = [.. Enumerable.Range(0, _lengths.Count).Where(fit => fit % members == member)];
        if (plan.Model.Trees is not { } trees)
        {
            var epochs = MeanOf(fit => _lengths[fit]);
            return plan with
            {
                Trainer = plan.Trainer with { EarlyStopping = null, Epochs = epochs },
            };
        }

        int[] rounds =
        [
            .. plan.Model.Heads.Select(
                (_, head) =>
                    MeanOf(fit =>
                        SampleScaling.Rounds(_rounds[fit][head], rowsFactor, trees.NumIterations)
                    )
            ),
        ];
        return plan with
        {
            Model = plan.Model with
            {
                Trees = trees with { EarlyStoppingRounds = null, NumIterations = rounds.Max() },
            },
            RoundsByOutput = rounds,
        };

        int MeanOf(Func<int, double> length) => Math.Max(1, (int)Math.Round(fits.Average(length)));
    }
}
