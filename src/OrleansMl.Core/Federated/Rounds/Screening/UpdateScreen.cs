using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Rounds.FixedPoint;

namespace OrleansMl.Core.Federated.Rounds.Screening;

/// <summary>
/// Judges an update when it comes, by itself and by what is known of the round before: never by others of its round, so that it
/// doesn't matter which came first.
/// </summary>
/// <param name="spec">The job's limits.</param>
public sealed class UpdateScreen(ScreeningSpec spec)
{
    /// <summary>Judges.</summary>
    /// <param name="facts">What the device says of its work.</param>
    /// <param name="figures">Of the update as it came.</param>
    /// <param name="cosine">Of the angle between it and the last round's result; null: there is none, or nobody asked.</param>
    /// <param name="medianNorm">The median of the last round's norms; null: there is none.</param>
    /// <param name="lossRatio">Loss on the central dataset with the update, divided by that without; null: nobody asked.</param>
    public ScreenVerdict Judge(
        UpdateFacts facts,
        VectorStatistics figures,
        double? cosine = null,
        double? medianNorm = null,
        double? lossRatio = null
    )
    {
        ArgumentNullException.ThrowIfNull(facts);
        if (!figures.Finite)
            return ScreenVerdict.Refuse(
                UpdateRefusals.NotFinite,
                "The update contains infinite or NaN values."
            );
        if (FindImpossible(facts) is { } impossible)
            return ScreenVerdict.Refuse(UpdateRefusals.Facts, impossible);
        var norm = figures.Norm;
        if (spec.OutlierFactor > 0 && medianNorm > 0 && norm > spec.OutlierFactor * medianNorm)
            return ScreenVerdict.Refuse(
                UpdateRefusals.Norm,
                $"The update's norm is {norm:G4}; expected at most {spec.OutlierFactor:G4} times the last round's median norm of {medianNorm:G4}."
            );
        if (spec.MinCosine > -1 && cosine < spec.MinCosine)
            return ScreenVerdict.Refuse(
                UpdateRefusals.Cosine,
                $"The update's cosine similarity with the last round's aggregated update is {cosine:G4}; expected at least {spec.MinCosine:G4}."
            );
        // Written so that a loss that is no number is refused too.
        if (spec.MaxLossRatio > 0 && lossRatio is { } ratio && !(ratio <= spec.MaxLossRatio))
            return ScreenVerdict.Refuse(
                UpdateRefusals.Loss,
                $"The update multiplies the loss by {ratio:G4}; expected at most {spec.MaxLossRatio:G4}."
            );
        if (spec.MaxNorm <= 0 || norm <= spec.MaxNorm)
            return ScreenVerdict.Accept;
        return spec.Clip is OversizedUpdate.Scale
            ? ScreenVerdict.Scale(spec.MaxNorm / norm)
            : ScreenVerdict.Refuse(
                UpdateRefusals.Norm,
                $"The update's norm is {norm:G4}; expected at most {spec.MaxNorm:G4}."
            );
    }

    /// <summary>What can't be so in a device's facts, or null. A loss that is no number means that none was told.</summary>
    private static string? FindImpossible(UpdateFacts facts)
    {
        if (facts.Examples < 1)
            return $"The update was trained on {facts.Examples} examples; expected at least 1.";
        if (facts.Steps < 0)
            return $"The update reports {facts.Steps} training steps; expected at least 0.";
        if (double.IsInfinity(facts.Loss))
            return "The update's loss is infinite.";
        foreach (var (name, value) in facts.Metrics)
            if (!double.IsFinite(value))
                return $"The update's metric '{name}' is {value}; expected a finite number.";
        return null;
    }
}
