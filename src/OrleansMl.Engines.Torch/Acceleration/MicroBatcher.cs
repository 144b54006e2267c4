using OrleansMl.Contracts;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Acceleration;

/// <summary>
/// Runs batches through networks on one device. A batch runs whole until the device is out of memory; from then on it runs in
/// micro-batches, which are halved until they fit.
/// </summary>
/// <param name="device">The networks' device.</param>
/// <param name="afterForward">Called with the size of each forward pass. Tests inject faults here.</param>
internal sealed class MicroBatcher(torch.Device device, Action<long>? afterForward = null)
{
    /// <summary>Statistics of fewer examples are too noisy to normalize with.</summary>
    private const long MinimumWithBatchNorm = 8;

    private long _inferenceLimit = long.MaxValue;
    private bool _splitsBatchNorm;

    /// <summary>The networks' device.</summary>
    public torch.Device Device => device;

    /// <summary>Called after each forward pass. A large model may need longer for one epoch's evaluation than a worker may stay silent.</summary>
    public Action? Pulse { get; init; }

    /// <summary>Whether the model's loss depends on the whole batch, so that a batch which does not fit is an error.</summary>
    public bool NeverSplits { get; init; }

    /// <summary>Whether <see cref="Backward"/> may use TF32.</summary>
    public bool AllowsTf32 { get; init; } = Tf32Scope.IsAllowed;

    /// <summary>Whether batches always run whole and on the CPU, so that a training step need not go through this class.</summary>
    public bool IsPlainCpu => device.type == DeviceType.CPU && afterForward is null;

    /// <summary>The maximum number of examples in a training micro-batch, or null while batches run whole.</summary>
    public long? TrainingLimit { get; private set; }

    /// <summary>Notes for the user. Micro-batches in inference need none, since they cannot change a result.</summary>
    public IReadOnlyList<string> Notes
    {
        get
        {
            if (TrainingLimit is not { } limit)
                return [];

            var effect = _splitsBatchNorm
                ? "Batch normalization used the statistics of each micro-batch, so the model differs from one trained on whole batches."
                : "Each update still used the whole batch.";
            return
            [
                $"The GPU ran out of memory, so training continued with gradient accumulation over micro-batches of at most {limit:N0} examples. {effect} To avoid the overhead of accumulation, lower trainer.batch_size.",
            ];
        }
    }

    /// <summary>Returns the outputs of a forward pass without gradients.</summary>
    /// <param name="batch">A batch on the device.</param>
    /// <param name="forward">The pass. It must treat examples independently.</param>
    public IReadOnlyList<torch.Tensor> Infer(
        Batch batch,
        Func<Batch, IReadOnlyList<torch.Tensor>> forward
    )
    {
        while (true)
        {
            using var scope = torch.NewDisposeScope();
            var parts = Split(batch, _inferenceLimit);
            try
            {
                return Keep(
                    ForwardWithoutGradients(parts, (part, _) => Observe(part, forward(part)))
                );
            }
            catch (Exception e) when (AcceleratorErrors.IsOutOfMemory(e) && SizeOf(parts[^1]) > 1)
            {
                RequireSplittable(batch, "evaluation_batch_size", e);
                _inferenceLimit = HalfOf(parts[^1]);
            }
        }
    }

    /// <summary>Sets the gradients of a network's parameters for one batch, and returns the batch's loss and outputs.</summary>
    /// <param name="network">The network, without gradients from an earlier step.</param>
    /// <param name="batch">A batch on the device.</param>
    /// <param name="seed">The seed for dropout, or null if the network has none.</param>
    /// <param name="objective">Computes the loss to report and the cost to minimize from the outputs for the whole batch.</param>
    public (torch.Tensor Loss, IReadOnlyList<torch.Tensor> Outputs) Backward(
        TrainableModel network,
        Batch batch,
        long? seed,
        Func<IReadOnlyList<torch.Tensor>, (torch.Tensor Loss, torch.Tensor Cost)> objective
    )
    {
        using var generator = SharedGenerator.Lock.EnterScope();
        using var precision = new Tf32Scope(AllowsTf32);
        using var statistics = new RunningStatistics(network.Parameters);
        var minimum = statistics.InTrunk ? MinimumWithBatchNorm : 1;
        while (true)
        {
            using var scope = torch.NewDisposeScope();
            using var recomputation = network.Recomputation.Open();
            var parts = Split(batch, TrainingLimit ?? long.MaxValue);
            try
            {
                var (loss, outputs) =
                    parts.Length == 1 ? BackwardFrom(Trunk(batch, 0)) : Accumulate(parts);
                return (loss.detach().MoveToOuterDisposeScope(), Keep(outputs));
            }
            catch (Exception e)
                when (AcceleratorErrors.IsOutOfMemory(e) && SizeOf(parts[^1]) > minimum)
            {
                RequireSplittable(batch, "batch_size", e);
                TrainingLimit = Math.Max(minimum, HalfOf(parts[^1]));
                _splitsBatchNorm |= statistics.InTrunk;

                statistics.Restore();
                foreach (var parameter in network.Parameters.Trained)
                    parameter.Tensor.grad = null;
            }
        }

        (torch.Tensor, IReadOnlyList<torch.Tensor>) BackwardFrom(torch.Tensor combined)
        {
            var outputs = network.Heads(combined, training: true);
            var (loss, cost) = objective(outputs);
            Differentiate(network, cost);
            return (loss, outputs);
        }

        // A sum of micro-batch losses would be wrong for contrastive and class-weighted losses. So the heads and the loss see the
        // whole batch, and a second pass carries their gradient through the trunk in micro-batches (gradient caching).
        (torch.Tensor, IReadOnlyList<torch.Tensor>) Accumulate(Batch[] parts)
        {
            var combined = ForwardWithoutGradients(parts, (part, i) => [Trunk(part, i)])[0];
            statistics.Restore();

            combined.requires_grad = true;
            var result = BackwardFrom(combined);
            var gradient = combined.grad!;

            var start = 0L;
            for (var i = 0; i < parts.Length; i++)
            {
                using var partScope = torch.NewDisposeScope();
                var output = Trunk(parts[i], i);
                if (output.requires_grad)
                    Differentiate(
                        network,
                        output.mul(gradient.narrow(0, start, SizeOf(parts[i]))).sum()
                    );
                start += SizeOf(parts[i]);
            }
            return result;
        }

        torch.Tensor Trunk(Batch part, int index)
        {
            // Both passes over a micro-batch must draw the same dropout masks.
            if (seed is { } value)
                torch.manual_seed(value ^ index);
            return Observe(part, network.Combine(part, training: true));
        }
    }

    private void Differentiate(TrainableModel network, torch.Tensor cost)
    {
        cost.backward();
        if (!network.Recomputation.HasSegments)
            return;

        Pulse?.Invoke();
        using var statistics = new RunningStatistics(network.Parameters);
        network.Recomputation.Backward();
        statistics.Restore();
    }

    private void RequireSplittable(Batch batch, string key, Exception error)
    {
        if (NeverSplits)
            throw new InvalidInputException(
                $"A batch of {batch.Rows:N0} rows does not fit into the device's memory, and cannot be split into micro-batches, because the model's loss is a scalar for the whole batch. Lower trainer.{key}, or return one loss per row.",
                error
            );
    }

    private T Observe<T>(Batch part, T result)
    {
        Pulse?.Invoke();
        afterForward?.Invoke(SizeOf(part));
        return result;
    }

    private static torch.Tensor[] ForwardWithoutGradients(
        Batch[] parts,
        Func<Batch, int, IReadOnlyList<torch.Tensor>> forward
    )
    {
        using var noGradient = torch.no_grad();
        var outputs = new torch.Tensor[parts.Length][];
        for (var i = 0; i < parts.Length; i++)
        {
            using var scope = torch.NewDisposeScope();
            outputs[i] = Keep(forward(parts[i], i));
        }

        return parts.Length == 1
            ? outputs[0]
            :
            [
                .. outputs[0]
                    .Select((_, head) => torch.cat([.. outputs.Select(part => part[head])], 0)),
            ];
    }

    /// <summary>Splits a batch's features into parts of nearly equal size. No part is larger than the last.</summary>
    private static Batch[] Split(Batch batch, long limit)
    {
        var size = SizeOf(batch);
        if (size <= limit)
            return [batch];

        var parts = new Batch[(size + limit - 1) / limit];
        for (var i = 0; i < parts.Length; i++)
        {
            var start = i * size / parts.Length;
            var length = ((i + 1) * size / parts.Length) - start;
            parts[i] = new Batch(
                (int)length,
                [.. batch.Features.Select(feature => feature.narrow(0, start, length))],
                []
            );
        }
        return parts;
    }

    // In contrastive training this is twice the number of rows.
    private static long SizeOf(Batch batch) => batch.Features[0].shape[0];

    private static long HalfOf(Batch batch) => (SizeOf(batch) + 1) / 2;

    /// <summary>Keeps the values beyond the current scope, which then frees the activations behind them.</summary>
    private static torch.Tensor[] Keep(IReadOnlyList<torch.Tensor> tensors) =>
        [.. tensors.Select(tensor => tensor.detach().MoveToOuterDisposeScope())];
}
