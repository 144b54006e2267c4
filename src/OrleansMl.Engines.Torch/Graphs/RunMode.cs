using OrleansMl.Core.Graphs;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Graphs;

/// <summary>The settings of one pass over a graph.</summary>
/// <param name="Model">The model that the graph belongs to.</param>
/// <param name="Device">The device of the inputs and parameters.</param>
internal sealed record RunMode(OnnxModel Model, torch.Device Device)
{
    /// <summary>Whether dropout and batch normalization act as in training.</summary>
    public bool IsTraining { get; init; }

    /// <summary>Whether matrix products, convolutions and attention compute in BF16.</summary>
    public bool IsMixed { get; init; }

    /// <summary>Whether gradients pass <c>detach</c> and <c>no_grad</c>, which say how to train the model and not how it responds to its inputs.</summary>
    public bool IgnoresStops { get; init; }

    /// <summary>Observes each step if the pass only measures memory; otherwise null.</summary>
    public ActivationEstimate? Estimate { get; init; }
}
