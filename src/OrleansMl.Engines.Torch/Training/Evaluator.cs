using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>Scores a network with the exported model's semantics: labels by the largest logit, probabilities, and numbers in their original unit.</summary>
internal sealed class Evaluator(
    TrainableModel network,
    HeadLoss loss,
    MicroBatcher batcher,
    TrainerConfig config
)
{
    /// <summary>A batch is dense, so each row of a vocabulary takes up to 1 MiB.</summary>
    private const int MaxVocabularyRows = 64;

    /// <summary>Scores some rows of a table.</summary>
    /// <param name="into">The accumulators to update.</param>
    /// <param name="stop">Checked between batches.</param>
    public void Evaluate(
        SplitTable table,
        int first,
        int rows,
        IReadOnlyList<ModelMetrics> into,
        CancellationToken stop
    )
    {
        using var noGradient = torch.no_grad();
        using var assembler = network.Plan.LearnsFromPairs()
            ? new BatchAssembler(table, network.Plan, config.Augmentation, config.Seed)
            : new BatchAssembler(table, network.Plan);
        // Contrastive matching is harder in larger batches, so scores are comparable only at one batch size.
        var batchSize =
            network.Plan.LearnsFromPairs() ? config.BatchSize
            : network.Plan.HasVocabulary() ? Math.Min(config.EvaluationBatchSize, MaxVocabularyRows)
            : config.EvaluationBatchSize;
        var inference = new SortedInference(network.Plan, batcher, batchSize);
        var batchRows = new int[Math.Min(inference.WindowRows, rows)];
        for (var start = first; start < first + rows; start += batchRows.Length)
        {
            stop.ThrowIfCancellationRequested();
            using var scope = torch.NewDisposeScope();
            var count = Math.Min(batchRows.Length, first + rows - start);
            for (var i = 0; i < count; i++)
                batchRows[i] = start + i;
            var batch = assembler.Assemble(batchRows.AsSpan(0, count), start);
            var there = batch.To(batcher.Device);
            var outputs = inference.Run(
                there,
                part => network.Forward(part, training: false),
                stop
            );
            var predictions = HeadPrediction.Of(network.Plan.Heads, outputs);
            if (network.Plan.Heads[0].Objective is not null)
            {
                foreach (var metrics in into)
                    metrics.Objective().Add(predictions[0].Values);

                continue;
            }

            for (var i = 0; i < outputs.Count; i++)
            {
                var mean = loss.OfHead(i, outputs[i], there).item<float>();
                var weight = loss.WeightOf(i, there);
                foreach (var metrics in into)
                    metrics.AddLoss(mean, weight, i);

                if (network.Plan.Heads[i].Type is FeatureType.Representation)
                {
                    var matched = ContrastiveLoss.Matched(outputs[i]);
                    foreach (var metrics in into)
                        metrics.Match(i).Add(matched, count);
                }
                else
                {
                    Add(into, i, predictions[i], batch.Targets[i]);
                }
            }
        }
    }

    private void Add(
        IReadOnlyList<ModelMetrics> into,
        int index,
        HeadPrediction prediction,
        torch.Tensor target
    )
    {
        var head = network.Plan.Heads[index];
        switch (head.Type)
        {
            case FeatureType.Category:
                var targets = MemoryMarshal.Cast<byte, long>(target.bytes);
                var classes = new int[targets.Length];
                for (var i = 0; i < classes.Length; i++)
                    classes[i] = (int)targets[i];
                foreach (var metrics in into)
                    metrics.Category(index).Add(prediction.Values, prediction.Classes, classes);
                break;
            case FeatureType.Binary:
                var flags = MemoryMarshal.Cast<byte, float>(target.bytes);
                var truths = new bool[flags.Length];
                for (var i = 0; i < truths.Length; i++)
                    truths[i] = flags[i] > 0.5f;
                foreach (var metrics in into)
                    metrics.Binary(index).Add(prediction.Values, truths);
                break;
            default:
                var scaled = MemoryMarshal.Cast<byte, float>(target.bytes);
                var values = new float[scaled.Length];
                for (var i = 0; i < values.Length; i++)
                    values[i] = (scaled[i] * head.TargetScale) + head.TargetShift;
                foreach (var metrics in into)
                    metrics.Number(index).Add(prediction.Values, values);
                break;
        }
    }
}
