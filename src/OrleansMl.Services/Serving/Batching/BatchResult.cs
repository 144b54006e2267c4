using OrleansMl.Contracts.Serving;

namespace OrleansMl.Services.Serving.Batching;

/// <summary>A call's outputs and whose memory they are in; the caller releases it.</summary>
internal readonly record struct BatchResult(
    IReadOnlyList<InferenceTensor> Outputs,
    TensorMemory Memory
);
