using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving;

namespace OrleansMl.Services.Serving.Batching;

/// <summary>A request's outputs and the memory that backs them, which the caller must release.</summary>
internal readonly record struct BatchResult(
    IReadOnlyList<InferenceTensor> Outputs,
    TensorMemory Memory
)
{
    /// <summary>Checks the class scores, and returns the requested outputs; all of them if none is named.</summary>
    /// <exception cref="InvalidInputException">A class score is NaN, or a regression has overflowed. The memory has been released.</exception>
    public IReadOnlyList<InferenceTensor> Check(
        ModelVersionId version,
        ModelSignature signature,
        IReadOnlyList<string> requested
    )
    {
        if (ClassScores.FindNaN(signature, Outputs) is { } problem)
        {
            Memory.Release();
            throw new InvalidInputException($"model {version}: {problem}")
            {
                Cause = ErrorCauses.NonFinitePrediction,
            };
        }

        return requested.Count == 0 || requested.Count == Outputs.Count
            ? Outputs
            : Select(requested);
    }

    private InferenceTensor[] Select(IReadOnlyList<string> names) =>
        [.. Outputs.Where(output => names.Contains(output.Name))];
}
