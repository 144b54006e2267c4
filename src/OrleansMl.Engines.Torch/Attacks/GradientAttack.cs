using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Adversarial;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Attacks;

/// <summary>Measures one output of a network under FGSM or PGD against the true labels, starting from the original rows.</summary>
/// <param name="network">The network.</param>
/// <param name="output">The position of the attacked head.</param>
/// <param name="ranges">The ranges of the columns that may change.</param>
/// <param name="device">The network's device.</param>
/// <param name="pulse">Called for each pass through the network.</param>
/// <param name="maxRows">The most rows whose gradients fit into memory together.</param>
internal sealed class GradientAttack(
    TrainableModel network,
    int output,
    IReadOnlyDictionary<string, PerturbationRange> ranges,
    torch.Device device,
    Action pulse,
    int maxRows = int.MaxValue
)
{
    // A batch shrinks in this many stages, since convolutions compile a kernel for each new batch size.
    private const int Stages = 8;

    // Input elements per batch. The activations of convolutions are many times larger than their input, and should stay in the cache.
    private const int DenseElements = 200_000;
    private const int ConvolvedElements = 24_000;

    private HeadPlan Head => network.Plan.Heads[output];

    private bool IsRegression => Head.Type is FeatureType.Number;

    /// <summary>Returns each row's worst error at any step: 1 if it was misclassified and otherwise 0, or the absolute error of a regression.</summary>
    /// <param name="table">The rows; its targets are ignored.</param>
    /// <param name="targets">Each row's class index or number.</param>
    /// <param name="epsilon">The largest change.</param>
    /// <param name="steps">The number of gradient steps; 1 is FGSM.</param>
    public double[] Run(SplitTable table, double[] targets, double epsilon, int steps)
    {
        var bounds = GroupBounds.Of(network.Plan, ranges, epsilon, device);
        try
        {
            var elements = Math.Max(1, bounds.Sum(group => group.Radius.numel()));
            var isConvolved = network.Plan.Inputs.Any(input =>
                input.Encoder.Any(layer => layer is Conv2dLayer)
                || (network.Plan.Graph is not null && input.Transform is ImageTransform)
            );
            var perBatch =
                isConvolved && device.type == DeviceType.CPU ? ConvolvedElements : DenseElements;
            var stage = (int)
                Math.Clamp(
                    (perBatch / elements / Stages) + 1,
                    1,
                    Math.Clamp(maxRows / Stages, 1, 32)
                );
            var errors = new double[table.Rows];
            using var batches = new BatchAssembler(table with { Targets = [] }, network.Plan);
            foreach (
                var rows in Enumerable.Range(0, table.Rows).Chunk(Math.Min(Stages * stage, maxRows))
            )
            {
                using var scope = torch.NewDisposeScope();
                var batch = batches.Assemble(rows) with { Targets = [Encode(rows, targets)] };
                var attack = new PerturbedBatch(batch.To(device), bounds);
                Attack(attack, rows, stage, steps, targets, errors);
            }
            return errors;
        }
        finally
        {
            Array.ForEach(bounds, group => group.Dispose());
        }
    }

    private void Attack(
        PerturbedBatch attack,
        int[] rows,
        int stage,
        int steps,
        double[] targets,
        double[] errors
    )
    {
        for (var step = 0; step <= steps; step++)
        {
            pulse();
            using (torch.NewDisposeScope())
                Record(Pass(attack, steps, isLast: step == steps), rows, targets, errors);
            if (IsRegression || step == steps)
                continue;

            // A misclassified row needs no more steps. Some stay to fill the batch up to the next stage.
            var open = rows.Count(row => errors[row] == 0);
            if (open == 0)
                return;
            var size = (open + stage - 1) / stage * stage;
            if (size >= rows.Length)
                continue;

            var kept = rows.Index().OrderBy(row => errors[row.Item]).Take(size).ToList();
            attack = attack.Take([.. kept.Select(row => (long)row.Index)]);
            rows = [.. kept.Select(row => row.Item)];
        }
    }

    private torch.Tensor Pass(PerturbedBatch attack, int steps, bool isLast)
    {
        if (!isLast)
            return attack.Ascend(
                network,
                outputs => Loss(outputs[output], attack.Targets[0]),
                PerturbedBatch.StepSize(steps)
            )[output];

        using var noGradient = torch.no_grad();
        return network.Forward(attack.ToBatch(), training: false)[output];
    }

    // Only the gradient's sign matters, so class weights and the scale of the loss play no part.
    private torch.Tensor Loss(torch.Tensor raw, torch.Tensor target) =>
        Head.Type switch
        {
            FeatureType.Category => torch.nn.functional.cross_entropy(raw, target),
            // Has the signs of the cross-entropy's gradient, but never saturates.
            FeatureType.Binary => (raw.view(-1) * (1 - (2 * target))).sum(),
            _ => (raw.view(-1) - target).abs().sum(),
        };

    private torch.Tensor Encode(int[] rows, double[] targets) =>
        Head.Type is FeatureType.Category
            ? torch.tensor(Array.ConvertAll(rows, row => (long)targets[row]))
            : torch.tensor(Array.ConvertAll(rows, row => (float)Scaled(targets[row])));

    private double Scaled(double target) =>
        IsRegression
            ? (target - (Head.TargetOffset ?? 0) - Head.TargetShift) / Head.TargetScale
            : target;

    private void Record(torch.Tensor raw, int[] rows, double[] targets, double[] errors)
    {
        var predicted = Head.Type switch
        {
            FeatureType.Category => raw.detach().softmax(1),
            FeatureType.Binary => torch.cat([(-raw.detach()).sigmoid(), raw.detach().sigmoid()], 1),
            _ => raw.detach(),
        };
        var values = MemoryMarshal.Cast<byte, float>(predicted.cpu().contiguous().bytes);
        var width = values.Length / rows.Length;
        for (var i = 0; i < rows.Length; i++)
        {
            var row = rows[i];
            if (IsRegression)
                errors[row] = Math.Max(
                    errors[row],
                    Math.Abs(values[i] - Scaled(targets[row])) * Head.TargetScale
                );
            else if (Head.ClassOf(values.Slice(i * width, width)) != (int)targets[row])
                errors[row] = 1;
        }
    }
}
