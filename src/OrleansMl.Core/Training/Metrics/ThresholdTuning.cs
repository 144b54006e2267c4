using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using static OrleansMl.Core.Training.Metrics.RankedScores;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>Tunes decision thresholds on predictions for rows that the model was not trained on.</summary>
public static class ThresholdTuning
{
    /// <summary>With fewer rows of a class, the tuned value is mostly noise.</summary>
    private const int FewRows = 10;

    /// <summary>With this many rows of the rarer class, a tuned threshold counts as much as the earlier version's.</summary>
    private const int EarlierRows = 20;

    private const int MaxDecimals = 15;

    /// <summary>Returns whether a model has a threshold that is still to be tuned.</summary>
    public static bool IsNeeded(ModelPlan model)
    {
        ArgumentNullException.ThrowIfNull(model);
        return model.Heads.Any(head => head.ThresholdGoal is not null);
    }

    /// <summary>Returns the model with its thresholds tuned, and applies them to <paramref name="heldOut"/>.</summary>
    /// <param name="heldOut">Its predictions for validation rows or out-of-fold rows, never test rows.</param>
    /// <param name="source">Names these rows in messages, such as <c>validation rows</c>.</param>
    /// <param name="start">The version that an update starts from, whose thresholds give way as far as the rows show better ones.</param>
    public static ModelPlan Tune(
        ModelPlan model,
        ModelMetrics heldOut,
        string source,
        ModelPlan? start = null
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(heldOut);
        var rows = $"{heldOut.Examples:N0} {source}";
        List<HeadPlan> heads =
        [
            .. model.Heads.Select(
                (head, i) =>
                    head.ThresholdGoal is { } goal
                        ? head with
                        {
                            Threshold = Tune(
                                head,
                                goal,
                                heldOut.Classes(i).Predictions.RankPositive(),
                                rows,
                                start
                                    ?.Heads.FirstOrDefault(each => each.Name == head.Name)
                                    ?.Threshold
                            ),
                            ThresholdGoal = null,
                        }
                        : head
            ),
        ];
        heldOut.UseThresholds(heads);
        return model with { Heads = heads };
    }

    /// <summary>Copies the thresholds of a tuned model to a model with the same outputs, such as a member of its ensemble.</summary>
    public static ModelPlan CopyTo(ModelPlan member, ModelPlan tuned)
    {
        ArgumentNullException.ThrowIfNull(member);
        ArgumentNullException.ThrowIfNull(tuned);
        return member with
        {
            Heads =
            [
                .. member.Heads.Zip(tuned.Heads, (head, source) =>
                    head with
                    {
                        Threshold = source.Threshold,
                        ThresholdGoal = null,
                    }
                ),
            ],
        };
    }

    /// <summary>Returns a warning for each tuned threshold that does not do what was asked.</summary>
    public static IEnumerable<TrainingWarning> Warnings(ModelPlan model)
    {
        ArgumentNullException.ThrowIfNull(model);
        return model
            .Heads.Where(head => head.Threshold?.Warning is not null)
            .Select(head => new TrainingWarning
            {
                Code = TrainingWarningCodes.DecisionThreshold,
                Column = head.Column,
                Message = head.Threshold!.Warning!,
            });
    }

    /// <summary>States an output's threshold and where it comes from, in a sentence.</summary>
    public static string Describe(string output, DecisionThreshold threshold)
    {
        ArgumentNullException.ThrowIfNull(threshold);
        return $"Decision threshold of '{output}': '{threshold.PositiveClass}' is predicted when its probability is above {threshold.Value} ({threshold.Reason}).";
    }

    private static DecisionThreshold Tune(
        HeadPlan head,
        ThresholdConfig goal,
        RankedScores? ranked,
        string rows,
        DecisionThreshold? earlier
    )
    {
        var positive = head.PositiveClass ?? 1;
        var untuned = new DecisionThreshold
        {
            Value = BinaryMetrics.DefaultThreshold,
            PositiveClass = head.Labels()[positive],
            PositiveIndex = positive,
            Reason = "the default",
        };
        if (goal is { Recall: null, Precision: null, Maximize: null })
            return ForCosts(head, goal, untuned, ranked, rows);

        var tuned = ForMetric(head, goal, untuned, ranked, rows);
        return earlier?.PositiveIndex == positive ? Blend(earlier, tuned, ranked, rows) : tuned;
    }

    private static DecisionThreshold ForCosts(
        HeadPlan head,
        ThresholdConfig goal,
        DecisionThreshold untuned,
        RankedScores? ranked,
        string rows
    )
    {
        var falseAlarm = goal.FalsePositiveCost ?? 1;
        var miss = goal.FalseNegativeCost ?? 1;
        var positive = untuned.PositiveIndex;
        var weightOdds = head.ClassWeights is [> 0, > 0] weights
            ? weights[positive] / weights[1 - positive]
            : 1;
        var value = Round(CostThreshold.Find(falseAlarm / miss, weightOdds, ranked));
        var isUninformative =
            ranked is { Positives: >= FewRows, Negatives: >= FewRows }
            && (ranked.Levels[0].Score <= value || ranked.Levels[^1].Score > value);
        return untuned with
        {
            Value = value,
            Reason =
                $"tuned for the lowest cost at {falseAlarm} per false positive and {miss} per false negative on {rows}",
            Warning = isUninformative ? DescribeSameClass(head, rows) : null,
        };
    }

    /// <summary>Moves an earlier threshold toward the tuned one, in log-odds. Its weight falls with the square of the rarer class's rows.</summary>
    private static DecisionThreshold Blend(
        DecisionThreshold earlier,
        DecisionThreshold tuned,
        RankedScores? ranked,
        string rows
    )
    {
        var support = ranked is null ? 0 : Math.Min(ranked.Positives, ranked.Negatives);
        var kept = 1 / (1 + Math.Pow((double)support / EarlierRows, 2));
        var logit =
            (kept * CostThreshold.Logit(earlier.Value))
            + ((1 - kept) * CostThreshold.Logit(tuned.Value));
        return tuned with
        {
            Value = support == 0 ? earlier.Value : Round(Logits.Sigmoid(logit)),
            Reason =
                support == 0
                    ? $"kept from the version in start_from, because the {rows} lack a class"
                    : $"{100 * (1 - kept):0}% of the way from the threshold of start_from to the one {tuned.Reason}",
            Warning = support < EarlierRows ? null : tuned.Warning,
        };
    }

    private static DecisionThreshold ForMetric(
        HeadPlan head,
        ThresholdConfig goal,
        DecisionThreshold untuned,
        RankedScores? ranked,
        string rows
    )
    {
        if (ranked is null)
            return untuned with
            {
                Warning =
                    $"The threshold of '{head.Name}' could not be tuned and stays at 0.5. For tuning, the {rows} must contain both classes. In addition, tuning is limited to {ClassPredictions.MaxScores:N0} rows. If a class is missing, use more validation rows, or cross_validation.",
            };

        // A probability of exactly 0 is above no threshold. The first candidate predicts no row as positive.
        List<Level> levels = [new(1, 0, 0), .. ranked.Levels.Where(level => level.Score > 0)];
        var (best, aim, missed) = Choose(goal, levels, ranked.Positives);
        var next = ranked.Levels.ElementAtOrDefault(best).Score;
        var level = levels[best];
        var reached =
            $"precision {(level.Rows == 0 ? 0 : level.Precision):0.###}, recall {(double)level.TruePositives / ranked.Positives:0.###}";
        var tuned = untuned with
        {
            Value = Between(next, level.Score),
            Reason = $"tuned for {aim} on {rows}: {reached}",
        };

        if (missed is not null)
            return tuned with
            {
                Warning =
                    $"No threshold of '{head.Name}' reaches {missed} on the {rows}; the closest threshold is used ({reached}). Lower the goal or improve the model.",
            };
        if (level.Rows == 0 || next == 0 && level.FalsePositives == ranked.Negatives)
            return tuned with { Warning = DescribeSameClass(head, rows) };

        var support = Math.Min(ranked.Positives, ranked.Negatives);
        if (goal.Precision is not null)
            support = Math.Min(support, level.Rows);
        return support >= FewRows
            ? tuned
            : tuned with
            {
                Warning =
                    $"The tuned threshold of '{head.Name}' may be unreliable on new data, because it is based on only {support} of the {rows}. Either one class is rare, or few rows are predicted as positive. Use more validation rows, enable cross_validation, or relax the tuning goal.",
            };
    }

    private static string DescribeSameClass(HeadPlan head, string rows) =>
        $"The tuned threshold of '{head.Name}' predicts the same class for all {rows}, so the predicted class is uninformative. Check the goal or the misclassification costs that you set under 'threshold'.";

    /// <summary>Keeps three significant digits of a probability's distance from 0 or 1.</summary>
    private static float Round(double probability) =>
        (float)
            Math.Round(
                probability,
                2 - (int)Math.Floor(Math.Log10(Math.Min(probability, 1 - probability)))
            );

    /// <summary>Returns the index of the best level, the aim in words, and the target if no level reaches it. Ties go to the higher threshold.</summary>
    private static (int Index, string Aim, string? Missed) Choose(
        ThresholdConfig goal,
        List<Level> levels,
        int positives
    )
    {
        if (goal.Recall is { } recall)
            return Constrained($"recall ≥ {recall}", recall, Recall, Precision);
        if (goal.Precision is { } precision)
            return Constrained($"precision ≥ {precision}", precision, Precision, Recall);
        return (
            Best(level => 2.0 * level.TruePositives / ((double)level.Rows + positives)),
            "the best F1",
            null
        );

        double Recall(Level level) => (double)level.TruePositives / positives;

        static double Precision(Level level) => level.Rows == 0 ? 0 : level.Precision;

        int Best<T>(Func<Level, T> merit) =>
            Enumerable.Range(0, levels.Count).MaxBy(i => merit(levels[i]));

        (int, string, string?) Constrained(
            string aim,
            double target,
            Func<Level, double> bounded,
            Func<Level, double> free
        )
        {
            var best = Best(level => (Math.Min(bounded(level), target), free(level)));
            return (best, aim, bounded(levels[best]) >= target ? null : aim);
        }
    }

    /// <summary>
    /// Returns the shortest decimal in the middle half of the gap between two scores. Serving rounds probabilities differently from training,
    /// so a threshold that lay on a score could flip its rows.
    /// </summary>
    private static float Between(float low, float high)
    {
        var middle = ((double)low + high) / 2;
        var quarter = ((double)high - low) / 4;
        for (var decimals = 1; decimals <= MaxDecimals; decimals++)
        {
            var rounded = (float)Math.Round(middle, decimals);
            if (Math.Abs(rounded - middle) <= quarter && rounded < high)
                return rounded;
        }
        return low;
    }
}
