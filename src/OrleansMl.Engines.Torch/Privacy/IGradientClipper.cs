using OrleansMl.Engines.Torch.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Privacy;

/// <summary>Sums the gradients of a batch's examples, each clipped to a maximum norm.</summary>
internal interface IGradientClipper
{
    /// <summary>Adds the clipped gradients of a batch's first rows to the sums. The remaining rows are padding.</summary>
    /// <param name="batch">A batch on the model's device.</param>
    /// <param name="rows">The number of rows that count.</param>
    /// <param name="sums">A tensor for each parameter that is not frozen, by name.</param>
    void Accumulate(Batch batch, int rows, IReadOnlyDictionary<string, torch.Tensor> sums);
}
