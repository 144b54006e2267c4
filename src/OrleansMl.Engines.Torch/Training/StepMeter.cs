using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Cpu;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>Adds up the loss and scores of every training step, so that a GPU reports the same metrics as a CPU.</summary>
internal sealed class StepMeter(IReadOnlyList<HeadPlan> heads)
{
    /// <summary>The sums since the last step metrics.</summary>
    public StepSums Interval { get; private set; } = StepSums.Empty(heads.Count);

    /// <summary>The sums since the epoch began. <see cref="Interval"/> is added when it ends.</summary>
    public StepSums Epoch { get; private set; } = StepSums.Empty(heads.Count);

    /// <summary>Adds a step.</summary>
    /// <param name="step">The one-based step.</param>
    /// <param name="loss">A scalar.</param>
    /// <param name="outputs">One tensor per head.</param>
    /// <param name="batch">The corresponding batch, on the CPU.</param>
    /// <exception cref="InvalidInputException">The loss is not finite.</exception>
    public void Add(long step, torch.Tensor loss, IReadOnlyList<torch.Tensor> outputs, Batch batch)
    {
        AddLoss(step, loss.item<float>(), batch.Rows);
        if (heads[0].Objective is not null)
            return;

        for (var i = 0; i < heads.Count; i++)
            Interval.Scores[i] +=
                heads[i].Type is FeatureType.Representation
                    ? ContrastiveLoss.Matched(outputs[i].detach())
                    : Score(
                        heads[i],
                        FloatBuffer.Of(outputs[i].detach().cpu()).Span,
                        batch.Targets[i]
                    );
        Interval.ScoredRows += batch.Rows;
    }

    /// <summary>Adds a step of a <see cref="CpuNetwork"/>.</summary>
    /// <exception cref="InvalidInputException">The loss is not finite.</exception>
    public void Add(long step, float loss, ReadOnlySpan<FloatBuffer> outputs, Batch batch)
    {
        AddLoss(step, loss, batch.Rows);
        for (var i = 0; i < heads.Count; i++)
            Interval.Scores[i] += Score(heads[i], outputs[i].Span, batch.Targets[i]);
        Interval.ScoredRows += batch.Rows;
    }

    /// <summary>Ends the interval and returns its metrics.</summary>
    public Dictionary<string, double> EndInterval()
    {
        var metrics = Metrics(Interval);
        Epoch.Add(Interval);
        Interval = StepSums.Empty(heads.Count);
        return metrics;
    }

    /// <summary>Ends the epoch, including the current interval, and returns its metrics.</summary>
    public Dictionary<string, double> EndEpoch()
    {
        EndInterval();
        var metrics = Metrics(Epoch);
        Epoch = StepSums.Empty(heads.Count);
        return metrics;
    }

    /// <summary>Returns the metrics since the epoch began, without resetting them.</summary>
    public Dictionary<string, double> GetEpochMetrics()
    {
        var whole = StepSums.Empty(heads.Count);
        whole.Add(Epoch);
        whole.Add(Interval);
        return Metrics(whole);
    }

    /// <summary>Restores state from a checkpoint.</summary>
    public void Restore(StepSums interval, StepSums epoch)
    {
        Interval = interval;
        Epoch = epoch;
    }

    private Dictionary<string, double> Metrics(StepSums sums)
    {
        var metrics = new Dictionary<string, double>();
        if (sums.Rows > 0)
            metrics[MetricNames.Loss] = sums.Loss / sums.Rows;
        for (var i = 0; i < heads.Count && sums.ScoredRows > 0; i++)
        {
            var name =
                heads[i].Type is FeatureType.Number
                    ? MetricNames.MeanAbsoluteError
                    : MetricNames.ScoreOf(heads[i].Type);
            metrics[MetricNames.Prefix(heads[i].Name, heads.Count) + name] =
                sums.Scores[i] / sums.ScoredRows;
        }
        return metrics;
    }

    private void AddLoss(long step, float loss, int rows)
    {
        if (!float.IsFinite(loss))
            throw new InvalidInputException(
                $"The loss at step {step} is {loss}: training has diverged, and a retry would diverge too. Lower trainer.optimizer.learning_rate, set trainer.gradient_clipping: {{ norm: 1 }}, add warm-up steps, or check the target for extreme values."
            );
        Interval.Loss += (double)loss * rows;
        Interval.Rows += rows;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static double Score(HeadPlan head, ReadOnlySpan<float> values, torch.Tensor target)
    {
        var score = 0.0;
        if (head.Type is FeatureType.Category)
        {
            var classes = MemoryMarshal.Cast<byte, long>(target.bytes);
            var width = values.Length / classes.Length;
            for (var row = 0; row < classes.Length; row++)
            {
                var logits = values.Slice(row * width, width);
                score += CategoryMetrics.IndexOfMax(logits) == classes[row] ? 1 : 0;
            }
            return score;
        }
        var targets = MemoryMarshal.Cast<byte, float>(target.bytes);
        for (var row = 0; row < targets.Length; row++)
        {
            score +=
                head.Type is FeatureType.Binary
                    ? values[row] > 0 == targets[row] > 0.5f
                        ? 1
                        : 0
                    : Math.Abs((double)values[row] - targets[row]) * head.TargetScale;
        }
        return head.Shape.Count == 0 ? score : score / head.TargetWidth();
    }
}
