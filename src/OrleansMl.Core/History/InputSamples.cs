using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;

namespace OrleansMl.Core.History;

/// <summary>Converts closed monitoring windows to samples.</summary>
public static class InputSamples
{
    /// <summary>Returns the drift and missing values of a window's first <paramref name="maxInputs"/> inputs and outputs.</summary>
    public static HistorySample Of(VersionProfile profile, WindowCounts window, int maxInputs)
    {
        ArgumentNullException.ThrowIfNull(profile);
        ArgumentNullException.ThrowIfNull(window);
        var values = new HistoryValues().Count(HistoryField.Rows, window.Rows);
        var features = profile
            .Features.Zip(window.Features)
            .GroupBy(feature => feature.First.IsOutput)
            .SelectMany(group => group.Take(maxInputs))
            .ToList();
        if (features.Count < profile.Features.Count)
            values.Measure(HistoryField.OmittedInputs, profile.Features.Count - features.Count);

        foreach (var (feature, counts) in features)
        {
            var drift = feature.IsOutput ? HistoryField.OutputDrift : HistoryField.Drift;
            if (
                counts.Count > 0
                && WatchMeasures.Of(feature, counts).TryGetValue(WatchMeasure.Psi, out var psi)
            )
                values.Measure(drift, psi, feature.Name, counts.Count);

            if (
                !feature.IsOutput
                && WatchMeasures.MissingShare(feature, counts, window.Rows) is { } missing
            )
                values.Measure(HistoryField.Missing, missing, feature.Name, window.Rows);
        }

        return new HistorySample(
            HistoryScope.Inputs,
            profile.Version.Name,
            profile.BeginOf(window.Window),
            profile.BeginOf(window.Window + 1),
            values
        );
    }
}
