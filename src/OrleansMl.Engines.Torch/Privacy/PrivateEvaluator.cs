using System.Runtime.InteropServices;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Privacy;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Training;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Privacy;

/// <summary>Collects a network's results on the held-out rows of a private training.</summary>
internal sealed class PrivateEvaluator(TrainableModel network, MicroBatcher batcher, int batchSize)
{
    /// <summary>Predicts all rows of a table, which may be empty.</summary>
    public PrivateMetrics Score(SplitTable table, ITrainingObserver observer)
    {
        var heads = network.Plan.Heads;
        var metrics = new PrivateMetrics(heads);
        using var noGradient = torch.no_grad();
        using var assembler = new BatchAssembler(table, network.Plan);
        foreach (var rows in Enumerable.Range(0, table.Rows).Chunk(batchSize))
        {
            observer.Stop.ThrowIfCancellationRequested();
            using var scope = torch.NewDisposeScope();
            var batch = assembler.Assemble(rows);
            var outputs = batcher.Infer(batch.To(batcher.Device), network.Predict);
            foreach (var (i, prediction) in HeadPrediction.Of(heads, outputs).Index())
                Add(metrics, i, heads[i], prediction, batch.Targets[i]);
        }
        return metrics;
    }

    private static void Add(
        PrivateMetrics metrics,
        int index,
        HeadPlan head,
        HeadPrediction prediction,
        torch.Tensor target
    )
    {
        if (head.Type is FeatureType.Category)
        {
            var classes = MemoryMarshal.Cast<byte, long>(target.bytes);
            var width = head.Classes.Count;
            for (var row = 0; row < classes.Length; row++)
                metrics.AddClass(
                    index,
                    head.ClassOf(prediction.Values.AsSpan(row * width, width)),
                    (int)classes[row]
                );
            return;
        }

        var values = MemoryMarshal.Cast<byte, float>(target.bytes);
        var threshold = head.Threshold?.Value ?? BinaryMetrics.DefaultThreshold;
        for (var row = 0; row < values.Length; row++)
        {
            var predicted = prediction.Values[row];
            if (head.Type is FeatureType.Binary)
                metrics.AddClass(index, predicted > threshold ? 1 : 0, values[row] > 0.5f ? 1 : 0);
            else
                metrics.AddError(
                    index,
                    Math.Abs(predicted - ((values[row] * head.TargetScale) + head.TargetShift))
                );
        }
    }
}
