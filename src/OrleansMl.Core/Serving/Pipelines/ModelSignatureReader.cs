using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>Reads the signatures of the steps' models and checks that a pipeline can use them.</summary>
internal sealed class ModelSignatureReader(
    IReadOnlyDictionary<ModelStepReference, ModelSignature?> signatures,
    DocumentParseContext reading
)
{
    private readonly Dictionary<string, ModelSignature?> _read = [];

    public string CommonTask =>
        Found.Select(s => s.Task).Distinct().ToList() is [var task] ? task : "unknown";

    public IReadOnlyList<string> CommonLabels =>
        Found.FirstOrDefault() is { } first
        && Found.All(s => s.ClassLabels.SequenceEqual(first.ClassLabels))
            ? first.ClassLabels
            : [];

    private IEnumerable<ModelSignature> Found => _read.Values.OfType<ModelSignature>();

    /// <summary>Returns the model signature of a step or stage, or null if an error was reported.</summary>
    public ModelSignature? Read(ModelCall call)
    {
        if (_read.TryGetValue(call.Path, out var known))
            return known;
        var signature = Check(call.Path, call.Model);
        _read[call.Path] = signature;
        return signature;
    }

    private ModelSignature? Check(string path, ModelStepReference model)
    {
        if (signatures.GetValueOrDefault(model) is not { } signature)
            return reading.Reject<ModelSignature>(
                path,
                "model",
                $"model {model} was not found; train or import it first."
            );
        foreach (
            var (kind, tensors) in new[]
            {
                ("input", signature.Inputs),
                ("output", signature.Outputs),
            }
        )
        {
            if (tensors.FirstOrDefault(t => t.Shape.Count == 0 || t.Shape[0] >= 0) is { } fixedRows)
                return reading.Reject<ModelSignature>(
                    path,
                    "model",
                    $"{kind} '{fixedRows.Name}' of {model} has the shape [{string.Join(", ", fixedRows.Shape)}]; expected -1 as its first (batch) dimension."
                );
        }
        return signature;
    }
}
