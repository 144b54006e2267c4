using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Rounds.FixedPoint;

namespace OrleansMl.Federated.Core.Rounds.Screening;

/// <summary>Screens an update on arrival using only the update and the previous round, so the result does not depend on arrival order.</summary>
/// <param name="spec">The job's limits.</param>
public sealed class UpdateScreen(ScreeningSpec spec)
{
    /// <param name="metadata">The metadata reported by the device.</param>
    /// <param name="statistics">Statistics of the update as received.</param>
    /// <param name="cosine">The cosine similarity to the previous round's result, or null if unavailable or not requested.</param>
    /// <param name="medianNorm">The previous round's median norm, or null if unavailable.</param>
    /// <param name="lossRatio">The central dataset's loss with the update divided by the loss without it, or null if not requested.</param>
    public ScreenVerdict Screen(
        UpdateMetadata metadata,
        VectorStatistics statistics,
        double? cosine = null,
        double? medianNorm = null,
        double? lossRatio = null
    )
    {
        ArgumentNullException.ThrowIfNull(metadata);
        if (!statistics.Finite)
            return ScreenVerdict.Reject(
                UpdateRefusals.NotFinite,
                "The update contains infinite or NaN values."
            );
        if (FindImpossible(metadata) is { } impossible)
            return ScreenVerdict.Reject(UpdateRefusals.Facts, impossible);
        var norm = statistics.Norm;
        if (spec.OutlierFactor > 0 && medianNorm > 0 && norm > spec.OutlierFactor * medianNorm)
            return ScreenVerdict.Reject(
                UpdateRefusals.Norm,
                $"The update's norm is {norm:G4}; expected at most {spec.OutlierFactor:G4} times the last round's median norm of {medianNorm:G4}."
            );
        if (spec.MinCosine > -1 && cosine < spec.MinCosine)
            return ScreenVerdict.Reject(
                UpdateRefusals.Cosine,
                $"The update's cosine similarity with the last round's aggregated update is {cosine:G4}; expected at least {spec.MinCosine:G4}."
            );
        // The negated comparison also rejects NaN.
        if (spec.MaxLossRatio > 0 && lossRatio is { } ratio && !(ratio <= spec.MaxLossRatio))
            return ScreenVerdict.Reject(
                UpdateRefusals.Loss,
                $"The update multiplies the loss by {ratio:G4}; expected at most {spec.MaxLossRatio:G4}."
            );
        if (spec.MaxNorm <= 0 || norm <= spec.MaxNorm)
            return ScreenVerdict.Accept;
        return spec.Clip is OversizedUpdate.Scale
            ? ScreenVerdict.Scale(spec.MaxNorm / norm)
            : ScreenVerdict.Reject(
                UpdateRefusals.Norm,
                $"The update's norm is {norm:G4}; expected at most {spec.MaxNorm:G4}."
            );
    }

    /// <summary>Describes an impossible value in a device's metadata, or returns null. A NaN loss means that none was reported.</summary>
    private static string? FindImpossible(UpdateMetadata metadata)
    {
        if (metadata.Examples < 1)
            return $"The update was trained on {metadata.Examples} examples; expected at least 1.";
        if (metadata.Steps < 0)
            return $"The update reports {metadata.Steps} training steps; expected at least 0.";
        if (double.IsInfinity(metadata.Loss))
            return "The update's loss is infinite.";
        foreach (var (name, value) in metadata.Metrics)
            if (!double.IsFinite(value))
                return $"The update's metric '{name}' is {value}; expected a finite number.";
        return null;
    }
}
