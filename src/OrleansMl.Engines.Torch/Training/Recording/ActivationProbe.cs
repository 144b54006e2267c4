using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Training.Steps;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Training.Recording;

/// <summary>Runs some training rows through a network in evaluation mode, and counts its dead and saturated units.</summary>
internal sealed class ActivationProbe
{
    private const int MaxRows = 256;

    /// <summary>GELU and SiLU never reach exactly 0, but are negative wherever ReLU is 0.</summary>
    private const float MinActive = 1e-6f;

    private const double Saturation = 0.98;

    private readonly OrderedDictionary<string, Counts> _layers = [];

    private ActivationProbe() { }

    /// <summary>Measures each activation layer. The weights and the random generator are left as they are.</summary>
    public static IReadOnlyList<UnitActivity> Measure(StepContext context, long step)
    {
        var probe = new ActivationProbe();
        var plan = context.Network.Plan;
        var table = context.Tables.ScoredTrain;
        var network = new Network(plan, context.Network.Parameters, activations: probe.Observe);
        var count = Math.Min(
            table.Rows,
            Math.Min(MaxRows, context.Plan.Trainer.EvaluationBatchSize)
        );
        int[] rows =
        [
            .. Enumerable.Range(0, count).Select(i => (int)((long)i * table.Rows / count)),
        ];

        using var scope = torch.NewDisposeScope();
        using var assembler = new BatchAssembler(table, plan);
        context.Batcher.Infer(assembler.Assemble(rows).To(context.Batcher.Device), part =>
            network.Forward(
                (context.Network as EncoderNetwork)?.Encode(part, training: false) ?? part,
                training: false
            )
        );
        return [.. probe._layers.Select(layer => layer.Value.ToActivity(step, layer.Key))];
    }

    private void Observe(string layer, ActivationKind kind, torch.Tensor output)
    {
        using var scope = torch.NewDisposeScope();
        if (!_layers.TryGetValue(layer, out var counts))
        {
            counts = new Counts(new bool[output.shape[1]]);
            _layers[layer] = counts;
        }

        if (kind is ActivationKind.Tanh or ActivationKind.Sigmoid)
        {
            var centered = kind is ActivationKind.Tanh ? output : output.mul(2).sub(1);
            counts.Saturated += centered.abs().gt(Saturation).sum().item<long>();
            counts.Bounded += output.numel();
            return;
        }

        var peaks = output.amax(output.dim() == 4 ? [0, 2, 3] : [0]).cpu().contiguous();
        var values = MemoryMarshal.Cast<byte, float>(peaks.bytes);
        for (var unit = 0; unit < values.Length; unit++)
            counts.IsActive[unit] |= values[unit] > MinActive;
    }

    private sealed record Counts(bool[] IsActive)
    {
        public long Saturated { get; set; }

        public long Bounded { get; set; }

        public UnitActivity ToActivity(long step, string layer) =>
            Bounded > 0
                ? new(step, layer, IsActive.Length, null, (double)Saturated / Bounded)
                : new(
                    step,
                    layer,
                    IsActive.Length,
                    (double)IsActive.AsSpan().Count(false) / IsActive.Length,
                    null
                );
    }
}
