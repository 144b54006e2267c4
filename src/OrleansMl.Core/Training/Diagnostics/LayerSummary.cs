using OrleansMl.Contracts.Training.Diagnostics;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>Condenses a history to one row per layer.</summary>
public static class LayerSummary
{
    /// <summary>Returns the measured layers, from input to output.</summary>
    public static IReadOnlyList<LayerDiagnostics> Of(TrainingHistory history)
    {
        ArgumentNullException.ThrowIfNull(history);
        var samples = history.Steps.SelectMany(step => step.Layers).ToLookup(layer => layer.Layer);
        var activity = history.GetLatestActivity().ToDictionary(layer => layer.Layer);
        return
        [
            .. history
                .Graph.Where(node => samples.Contains(node.Name) || activity.ContainsKey(node.Name))
                .Select(node => new LayerDiagnostics
                {
                    Name = node.Name,
                    Type = node.Type,
                    GradientNorm = Median(
                        samples[node.Name].Select(layer => (double)layer.GradientNorm)
                    ),
                    UpdateRatio = Median(
                        samples[node.Name].Select(layer => layer.GetUpdateRatio())
                    ),
                    DeadFraction = activity.GetValueOrDefault(node.Name)?.Dead,
                    SaturatedFraction = activity.GetValueOrDefault(node.Name)?.Saturated,
                }),
        ];
    }

    /// <summary>Returns the median; null if there are no values.</summary>
    internal static double? Median(IEnumerable<double> values) =>
        values.ToList() is [_, ..] all ? OrderStatistics.Quantile(all, 0.5) : null;
}
