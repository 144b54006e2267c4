using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Graphs.Memory;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>
/// What training loops, rounds and reports know of a model: named parameters, a forward pass, and the arrays that its ONNX file is
/// written from. The plan's heads describe the outputs, and so determine the loss (<see cref="HeadLoss"/>).
/// </summary>
internal abstract class TrainableModel : IDisposable
{
    private protected TrainableModel(
        ModelPlan plan,
        NetworkParameters parameters,
        Recomputation? recomputation = null
    )
    {
        Plan = plan;
        Parameters = parameters;
        Recomputation = recomputation ?? new();
    }

    /// <summary>The model's inputs and outputs. Threshold tuning replaces it.</summary>
    public ModelPlan Plan { get; set; }

    /// <summary>Everything that training changes. Checkpoints and rounds hold exactly these arrays.</summary>
    public NetworkParameters Parameters { get; }

    /// <summary>Completes the backward pass of a model with gradient checkpointing. Other models record nothing in it.</summary>
    public Recomputation Recomputation { get; }

    /// <summary>Whether a training pass draws random numbers.</summary>
    public abstract bool HasDropout { get; }

    /// <summary>Creates a run's model. Weights that no imported graph supplies are drawn from the run's seed.</summary>
    public static TrainableModel Create(TrainingPlan plan, torch.Device device) =>
        plan.Continuation?.Start.Graph is { } graph
            ? GraphModel.Create(plan.Model, graph.Source, plan.Trainer.Seed, device, plan.Trainer)
        : plan.Model.RunsEncoders() ? EncoderNetwork.Load(plan, device)
        : new Network(
            plan.Model,
            NetworkParameters.Initialize(plan.Model, plan.Trainer.Seed, device)
        );

    /// <summary>Runs the trunk, and returns rows × features.</summary>
    public abstract torch.Tensor Combine(Batch batch, bool training);

    /// <summary>Applies the heads to the trunk's output.</summary>
    public abstract IReadOnlyList<torch.Tensor> Heads(torch.Tensor combined, bool training);

    /// <summary>Returns one tensor per head: logits N×C for a category, a projection N×W for a representation, and otherwise N×1.</summary>
    public virtual IReadOnlyList<torch.Tensor> Forward(Batch batch, bool training) =>
        Heads(Combine(batch, training), training);

    /// <summary>Returns the outputs from which the exported model computes its predictions.</summary>
    public virtual IReadOnlyList<torch.Tensor> Predict(Batch batch) =>
        Forward(batch, training: false);

    /// <summary>Returns the model as a function of continuous tensors, for attributions.</summary>
    public abstract IInspectedModel Inspect();

    /// <summary>Returns a copy of the current weights, for <see cref="OnnxExporter"/>.</summary>
    public virtual TrainedModelParameters Export() => new(Plan, Parameters.ToNamed());

    /// <summary>Disposes of the parameters.</summary>
    public virtual void Dispose() => Parameters.Dispose();
}
