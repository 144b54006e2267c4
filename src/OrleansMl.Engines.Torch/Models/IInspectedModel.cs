using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Engines.Torch.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>A model as a function of continuous tensors. A category or token has no gradient, so its embedding takes its place.</summary>
internal interface IInspectedModel
{
    /// <summary>What each continuous tensor stands for.</summary>
    IReadOnlyList<InspectedInput> Inputs { get; }

    /// <summary>Returns a batch's continuous tensors, with the rows first. Images are N × H × W × C.</summary>
    IReadOnlyList<torch.Tensor> Embed(Batch batch);

    /// <summary>Returns a head's logits or value.</summary>
    /// <param name="batch">Supplies the inputs that no continuous tensor stands for, such as masks.</param>
    /// <param name="embedded">Tensors like those of <see cref="Embed"/>.</param>
    /// <param name="head">One of the plan's heads.</param>
    torch.Tensor Forward(Batch batch, IReadOnlyList<torch.Tensor> embedded, HeadPlan head);

    /// <summary>Returns the output of one of the plan's layers as rows × units; a channel's is its mean over the image.</summary>
    torch.Tensor Activations(Batch batch, NetworkLayer layer);
}
