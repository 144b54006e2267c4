using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Increments;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Increments.Rows;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>How much an update changes the stable trees.</summary>
/// <remarks>
/// The rounds grow with the logarithm of the dataset's size, so a batch counts in proportion to its share of all rows. If recent batches
/// favored the correction, the stable trees are out of date and get up to the full number of rounds. A large update may also split on the rows'
/// ages, so that the trees attribute a drift to time and not to other inputs.
/// </remarks>
/// <param name="Rounds">The rounds that it adds.</param>
/// <param name="Strength">What those can learn, as a fraction of what the default rounds can.</param>
/// <param name="UsesAges">Whether they split on the rows' ages.</param>
internal sealed record TreeGrowth(int Rounds, double Strength, bool UsesAges)
{
    /// <summary>The rounds that are added while the dataset grows by the factor e. A sample cannot replace what many more rows have taught.</summary>
    private const int RoundsPerGrowth = 240;

    /// <summary>Votes for this much of the recent correction mean that the stable trees are out of date.</summary>
    private const double LastingDrift = 0.7;

    /// <summary>Votes for this much of the long-run correction mean that changes pass, as seasons do.</summary>
    private const double PassingDrift = -0.25;

    private const double MinStrength = 0.5;

    /// <summary>The fraction of the new rows that may have a new category.</summary>
    private const double MaxNewValues = 0.25;

    /// <summary>Whether the stable trees change enough to need a correction back toward all rows.</summary>
    public bool IsStrong => Strength >= MinStrength;

    /// <param name="isNewTask">Whether the update has an output, class or input that the start version lacks.</param>
    /// <param name="votes">The votes on the first output's correction, including the new rows'.</param>
    public static TreeGrowth Of(
        TrainingPlan plan,
        SplitTable table,
        RefitRows rows,
        bool isNewTask,
        Votes votes
    )
    {
        var settings = plan.Update!.StableTrees!;
        var added = rows.With(RowRoles.New);

        // Rounding both sizes lets many small updates add a round together.
        var old = Math.Max(1, rows.OldRows.Values.Sum());
        var wanted =
            Math.Round(RoundsPerGrowth * Math.Log(old + added.Length))
            - Math.Round(RoundsPerGrowth * Math.Log(old));
        var drift = votes.MeanWith(TreeParts.BallotOf(plan.Model.Heads[0], hasLongRun: true));
        if (drift >= LastingDrift)
            wanted = Math.Max(wanted, Math.Ceiling(settings.NumIterations * rows.PeriodsOf(added)));

        var rounds =
            (plan.Update.HasFixedRounds && added.Length > 0) || isNewTask
                ? settings.NumIterations
                : (int)Math.Min(wanted, settings.NumIterations);
        var strength = Math.Min(
            1,
            rounds * settings.LearningRate / (UpdateDefaults.Rounds * UpdateDefaults.StableRate)
        );
        // The newest rows hold few of a rare class, and with class weights the trees would take that for a change.
        // Beside open rows, the newest mature rows are no longer recent, and the trees would keep what was chance in them.
        var usesAges =
            strength >= MinStrength
            && rows.OpenPeriods == 0
            && !rows.LacksClass
            && plan.Model.Heads.All(head => head.ClassWeights.Count == 0)
            && rows.PeriodsOf(added) >= MinStrength
            && drift > PassingDrift
            && !HasManyNewValues(plan, table, RowTables.Thin(added));
        return new(rounds, strength, usesAges);
    }

    /// <summary>The age would explain such rows as well as their category does, and then move the old categories too.</summary>
    private static bool HasManyNewValues(TrainingPlan plan, SplitTable table, int[] rows)
    {
        var features = ((FeatureColumn.Dense)table.Features[0]).Values;
        var offset = 0;
        foreach (var input in plan.Model.Inputs)
        {
            var feature = offset;
            offset += input.Width;
            if (
                plan.Continuation!.Start.Input(input.Name)?.Transform is not CategoryTransform known
            )
                continue;

            var appended =
                rows.Length - rows.Count(row => features[row][feature] <= known.Values.Count);
            if (appended > MaxNewValues * rows.Length)
                return true;
        }
        return false;
    }
}
