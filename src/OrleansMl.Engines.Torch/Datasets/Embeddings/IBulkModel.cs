using OrleansMl.Contracts.Serving;

namespace OrleansMl.Engines.Torch.Datasets.Embeddings;

/// <summary>A model that runs on many rows, on a compute slot. Thread-safe.</summary>
internal interface IBulkModel : IDisposable
{
    /// <summary>A sentence about why the model does not use the slot's GPU; null if it does, or if it was not given one.</summary>
    string? Warning { get; }

    /// <summary>Returns the outputs for validated inputs.</summary>
    /// <exception cref="Contracts.InvalidInputException">The model rejected the values.</exception>
    IReadOnlyList<InferenceTensor> Run(IReadOnlyList<InferenceTensor> inputs);
}
