using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Training.Diagnostics.TensorBoard;

/// <summary>Converts a run's curves and diagnostics to a TensorBoard event file.</summary>
public static class TensorBoardExport
{
    /// <summary>The file's name. TensorBoard reads files whose name contains <c>tfevents</c>.</summary>
    public const string FileName = "events.out.tfevents.0.orleansml";

    /// <summary>Returns the file's content.</summary>
    /// <param name="start">When the run started.</param>
    /// <param name="points">The run's metric points, ordered by step.</param>
    /// <param name="history">Its diagnostics; null exports only the curves.</param>
    public static ReadOnlyMemory<byte> Write(
        DateTimeOffset start,
        IReadOnlyList<MetricPoint> points,
        TrainingHistory? history
    )
    {
        ArgumentNullException.ThrowIfNull(points);
        var file = new EventFile(start);
        foreach (var point in points)
        {
            foreach (var (metric, value) in point.Values)
                file.AddScalar($"{point.Series}/{metric}", point.Step, point.ElapsedSeconds, value);
        }
        if (history is null)
            return file.Bytes;

        file.AddGraph(history.Graph);
        foreach (var sample in history.Steps)
            AddLayers(file, sample, SecondsAt(sample.Step));
        foreach (var layer in history.Activity)
        {
            var measure = layer.Dead is null ? "saturated_units" : "dead_units";
            file.AddScalar(
                $"{measure}/{layer.Layer}",
                layer.Step,
                SecondsAt(layer.Step),
                layer.Dead ?? layer.Saturated ?? 0
            );
        }
        return file.Bytes;

        // Samples have no time of their own, so that checkpoints are reproducible.
        double SecondsAt(long step) =>
            points.LastOrDefault(point => point.Step <= step)?.ElapsedSeconds ?? 0;
    }

    private static void AddLayers(EventFile file, StepSample sample, double seconds)
    {
        foreach (var layer in sample.Layers)
        {
            file.AddScalar(
                $"gradient_norm/{layer.Layer}",
                sample.Step,
                seconds,
                layer.GradientNorm
            );
            file.AddScalar(
                $"update_ratio/{layer.Layer}",
                sample.Step,
                seconds,
                layer.GetUpdateRatio()
            );
            if (layer.Weights is { } weights)
                file.AddHistogram($"weights/{layer.Layer}", sample.Step, seconds, weights);
            if (layer.Gradients is { } gradients)
                file.AddHistogram($"gradients/{layer.Layer}", sample.Step, seconds, gradients);
        }
    }
}
