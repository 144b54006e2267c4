namespace OrleansMl.Core.Training.Leakage;

/// <summary>
/// Decides whether one input nearly determines a target. The limits lie above what strong legitimate inputs reach: a diamond's weight
/// explains 88% of the variance of its price, and the best single measurement of a biopsy has a ROC AUC of 0.97.
/// </summary>
internal static class TargetDependence
{
    private const int MinRows = 20;
    private const int MinMinorityRows = 5;
    private const int RowsPerRankedValue = 20;
    private const int TreeDepth = 16;

    /// <summary>A deeper tree would treat the target as an identifier, of which every attribute is a function.</summary>
    private const int ReverseTreeDepth = 5;

    /// <summary>An input that is mostly missing is also tested where it is present, if that is at least this fraction of the rows.</summary>
    private const double MinPresentFraction = 0.1;

    private static readonly (double, double) ClassSkill = (0.85, 0.95);
    private static readonly (double, double) RocAuc = (0.97, 0.995);
    private static readonly (double, double) NumberSkill = (0.92, 0.95);
    private static readonly (double, double) RankSkill = (0.96, 0.98);

    /// <summary>Returns the evidence as the predicate of a sentence about the input; null if there is none.</summary>
    public static string? Find(InputView input, SampledTarget target, int[] rows)
    {
        if (input.DistinctValues < 2)
            return null;
        if (Measure(input, target, rows) is { } evidence)
            return $"{evidence} on {rows.Length:N0} rows";

        var present = Array.FindAll(rows, row => !double.IsNaN(input.Values[row]));
        if (
            present.Length == rows.Length
            || present.Length < Math.Max(2 * MinRows, MinPresentFraction * rows.Length)
        )
            return null;
        if (Measure(input, target, present) is { } partial)
            return $"{partial} on the {present.Length:N0} rows that have a value";

        var isMissing = Array.ConvertAll(input.Values, value => double.IsNaN(value) ? 1.0 : 0);
        return
            target.IsNumber
            && Reverse(input with { Values = isMissing, IsOrdered = false }, target, rows)
                is { } skill
            ? $"is missing only for certain ranges of the target '{target.Column.Name}': the target predicts which rows are missing, with a cross-validated skill of {skill:0.###} on {rows.Length:N0} rows"
            : null;
    }

    private static string? Measure(InputView input, SampledTarget target, int[] rows)
    {
        if (rows.Length < MinRows || MinorityRows(target.Values, rows) < MinMinorityRows)
            return null;

        var determines = $"nearly determines the target '{target.Column.Name}': alone it";
        var skill = Skill(input, target, target.Outcome, rows);
        if (target.RankOutcome is not { } ranks)
        {
            if (skill.Reaches(ClassSkill))
                return $"{determines} reaches a cross-validated Brier skill score of {skill.Value:0.###} (1 is perfect)";
            return Separation(input, target, rows) is { } area && area.Reaches(RocAuc)
                ? $"{determines} reaches a ROC AUC of {area.Value:0.###}"
                : null;
        }

        if (skill.Reaches(NumberSkill))
            return $"{determines} reaches a cross-validated R² of {skill.Value:0.###}";
        if (Skill(input, target, ranks, rows) is var rankSkill && rankSkill.Reaches(RankSkill))
            return $"{determines} predicts the target's rank with a cross-validated R² of {rankSkill.Value:0.###}";
        return Reverse(input, target, rows) is { } reverse
            ? $"appears to be computed from the target '{target.Column.Name}': the target alone predicts it with a cross-validated skill of {reverse:0.###} (1 is perfect)"
            : null;
    }

    private static Estimate Skill(
        InputView input,
        SampledTarget target,
        Outcome outcome,
        int[] rows
    )
    {
        var model = new SingleInputSkill(outcome, rows, target.FoldsFor(input));
        var lookup =
            input.DistinctValues <= input.Values.Length / 2
                ? model.OfLookup(input.Values)
                : default;
        var tree = input is { IsOrdered: true, DistinctValues: > 2 }
            ? model.OfTree(input.Values, TreeDepth)
            : default;
        return tree.Value > lookup.Value ? tree : lookup;
    }

    /// <summary>Measures how well an input ranks two classes. This finds noisy copies of a rare label, whose precision is low.</summary>
    private static Estimate? Separation(InputView input, SampledTarget target, int[] rows)
    {
        var classes = target.Outcome.Slots;
        if (rows.DistinctBy(row => classes[row]).Count() != 2)
            return null;
        if (input.IsOrdered && Array.TrueForAll(rows, row => !double.IsNaN(input.Values[row])))
            return RankStatistics.RocAuc(input.Values, rows, classes);

        // Ordering values by their own labels is a fit, which is harmless only if each value has many rows.
        if (
            input.DistinctValues > Math.Min(InputView.FewValues, rows.Length / RowsPerRankedValue)
            || MinorityRows(target.Values, rows) < MinRows
        )
            return null;
        var rates = rows.GroupBy(row => input.Values[row])
            .ToDictionary(value => value.Key, value => value.Average(row => classes[row]));
        return RankStatistics.RocAuc(
            Array.ConvertAll(input.Values, value => rates.GetValueOrDefault(value)),
            rows,
            classes
        );
    }

    /// <summary>Tests whether a numeric target determines the input. This finds transforms that cannot be inverted, such as a price band.</summary>
    private static double? Reverse(InputView input, SampledTarget target, int[] rows)
    {
        if (MinorityRows(input.Values, rows) < MinRows)
            return null;

        var hasFewValues =
            input.Values.Distinct().Take(InputView.FewValues + 1).Count() <= InputView.FewValues;
        var isRanked =
            input.IsOrdered && Array.TrueForAll(rows, row => !double.IsNaN(input.Values[row]));
        if (!isRanked && !hasFewValues)
            return null;

        var weights = target.Outcome.Weights;
        var outcome = isRanked
            ? Outcome.OfNumbers(RankStatistics.Ranks(input.Values, rows), weights)
            : Outcome.OfClasses(input.Values, weights);
        var skill = new SingleInputSkill(outcome, rows, target.FoldsFor(input)).OfTree(
            target.Values,
            ReverseTreeDepth
        );
        return skill.Reaches(isRanked ? RankSkill : NumberSkill) ? skill.Value : null;
    }

    /// <summary>Counts the rows that don't have the most frequent value.</summary>
    private static int MinorityRows(double[] values, int[] rows) =>
        rows.Length - rows.CountBy(row => values[row]).Max(value => value.Value);
}
