using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>What the silence of a young period's open predictions implies. The period ends where the next begins.</summary>
/// <param name="Unarrived">The relative chance of each class that its outcome has not arrived; empty for a regression.</param>
/// <param name="Errors">Null for a classifier.</param>
public sealed record YoungPeriod(DateTimeOffset From, double[] Unarrived, ErrorTable? Errors)
{
    private const int MaxClasses = 8;
    private const double MinWeight = 1e-4;

    // The predicted level counts as much as this many outcomes.
    private const double PriorRows = 10;

    /// <summary>Assumes that the predictions are right on average, so that the outcomes that are lacking belong to the open cases.</summary>
    internal static YoungPeriod KeepLevel(
        IReadOnlyList<Observation> period,
        LabelStrata strata,
        bool isClassifier
    ) =>
        isClassifier
            ? new(
                period[0].At,
                [
                    .. strata
                        .CountArrived(period)
                        .Zip(strata.CountExpected(period), (arrived, expected) =>
                            arrived < expected
                                ? Math.Max(MinWeight, 1 - (arrived / expected))
                                : MinWeight
                        ),
                ],
                null
            )
            : new(period[0].At, [], ErrorTable.Balance(period));

    /// <summary>
    /// Takes the delays of the classes as known, so that the outcomes that have arrived show how far the level has moved from the
    /// predictions. A class's probability is scaled by its arrived over its due outcomes. Null if the curve does not fit the period.
    /// </summary>
    internal static YoungPeriod? FollowClasses(IReadOnlyList<Observation> period, DelayCurve curve)
    {
        if (curve.FitClasses(period) is not { } unarrived)
            return null;

        var arrived = curve.Strata.CountArrived(period);
        var expected = curve.Strata.CountExpected(period);
        return new(
            period[0].At,
            [
                .. unarrived.Select(
                    (open, stratum) =>
                        open
                        * (arrived[stratum] + PriorRows)
                        / ((expected[stratum] * (1 - open)) + PriorRows)
                ),
            ],
            null
        );
    }

    /// <summary>Returns one number, or the classes by Bayes' rule: each one's probability is multiplied by the chance that it has not arrived.</summary>
    internal IReadOnlyList<WeightedLabel> Imply(PredictedValue served, LabelStrata strata)
    {
        if (Errors is not null)
            return served.Number is { } predicted
                ? [new(new(null, Errors.Imply(predicted)), 1)]
                : [];

        var classes = LabelStrata
            .ListClasses(served)
            .Select(each =>
                each with
                {
                    Weight = each.Weight * Unarrived[strata.IndexOf(each.Label)],
                }
            );
        return Normalize(
            Normalize(classes)
                .Where(each => each.Weight >= MinWeight)
                .OrderByDescending(each => each.Weight)
                .Take(MaxClasses)
        );
    }

    private static List<WeightedLabel> Normalize(IEnumerable<WeightedLabel> labels)
    {
        var all = labels.ToList();
        var total = all.Sum(each => each.Weight);
        return total > 0 ? all.ConvertAll(each => each with { Weight = each.Weight / total }) : [];
    }
}
