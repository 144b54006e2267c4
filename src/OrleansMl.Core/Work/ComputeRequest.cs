using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Work;

/// <summary>The compute slot for a task that runs a model on many rows.</summary>
public sealed record ComputeRequest
{
    /// <summary><c>auto</c>, <c>cpu</c> or <c>cuda</c>.</summary>
    [Key(
        "The kind of compute slot. With 'auto', a free GPU is used if the model can run on one, and a CPU otherwise. With 'cuda', the task waits for a GPU."
    )]
    [Words(Accelerators.Auto, Accelerators.Cpu, Accelerators.Cuda)]
    public required string Accelerator { get; init; }
}
