using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;
using static TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.WarmStart;

/// <summary>
/// Knowledge distillation from the base version, in addition to the labels (Hinton et al. 2015; Li and Hoiem 2016). Also preserves the
/// similarities between its classes.
/// </summary>
internal sealed class Distillation : IDisposable
{
    /// <summary>Softens the probabilities, so that unlikely classes also carry information.</summary>
    private const double Temperature = 2;

    private readonly TrainableModel _teacher;
    private readonly double _weight;
    private readonly List<(int Head, torch.Tensor? Known)> _heads = [];

    /// <summary>Snapshots the current weights as the teacher.</summary>
    public Distillation(TrainableModel network, TrainingPlan training, torch.Device device)
    {
        var continuation = training.Continuation!;
        _weight = continuation.Distillation;
        var plan = network.Plan;
        _teacher = TrainableModel.Create(training, device);
        _teacher.Parameters.Set(network.Parameters.ToArrays());
        using var scope = torch.NewDisposeScope();
        for (var i = 0; i < plan.Heads.Count; i++)
        {
            if (continuation.Weights.Heads.Contains(plan.Heads[i].Name))
                _heads.Add((i, Known(plan.Heads[i], continuation, device)));
        }
    }

    /// <summary>Returns the distillation term to add to the loss.</summary>
    public torch.Tensor Cost(IReadOnlyList<torch.Tensor> outputs, Batch batch, MicroBatcher batcher)
    {
        var teacherOutputs = batcher.Infer(batch, part => _teacher.Forward(part, training: false));
        // Costs are scaled as vectors of one element: the device that stands in for a GPU in tests makes scaled scalars 64-bit.
        return _heads
            .Select(head => Cost(head.Head, head.Known, outputs, teacherOutputs))
            .Aggregate((sum, cost) => sum + cost)
            .view(1)
            .mul(_weight);
    }

    public void Dispose()
    {
        _teacher.Dispose();
        foreach (var (_, known) in _heads)
            known?.Dispose();
    }

    private torch.Tensor Cost(
        int head,
        torch.Tensor? known,
        IReadOnlyList<torch.Tensor> outputs,
        IReadOnlyList<torch.Tensor> teacherOutputs
    )
    {
        var output = outputs[head];
        var answer = teacherOutputs[head];
        switch (_teacher.Plan.Heads[head].Type)
        {
            case FeatureType.Category:
                if (known is not null)
                {
                    output = output.index_select(1, known);
                    answer = answer.index_select(1, known);
                }
                return answer
                    .div(Temperature)
                    .softmax(1)
                    .mul(output.div(Temperature).log_softmax(1))
                    .sum(1)
                    .mean()
                    .view(1)
                    .mul(-Temperature * Temperature);
            case FeatureType.Binary:
                return binary_cross_entropy_with_logits(output, answer.sigmoid());
            default:
                return mse_loss(output, answer);
        }
    }

    private static torch.Tensor? Known(
        HeadPlan head,
        Continuation continuation,
        torch.Device device
    )
    {
        if (head.Type is not FeatureType.Category)
            return null;
        var classes = continuation.Start.Head(head.Name)!.Classes;
        long[] known =
        [
            .. Enumerable
                .Range(0, head.Classes.Count)
                .Where(i => classes.Contains(head.Classes[i]))
                .Select(i => (long)i),
        ];
        return known.Length == head.Classes.Count
            ? null
            : torch.tensor(known).to(device).DetachFromDisposeScope();
    }
}
