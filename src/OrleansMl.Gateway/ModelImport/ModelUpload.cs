using OrleansMl.Core.Inference;

namespace OrleansMl.Gateway.ModelImport;

/// <summary>The content of a model upload.</summary>
/// <param name="Files">The ONNX file first, then those that hold its weights.</param>
/// <param name="Labels">The optional <c>labels</c> part.</param>
/// <param name="Sample">The optional <c>sample</c> part: a valid request for the model.</param>
internal sealed record ModelUpload(
    IReadOnlyList<ModelSourceFile> Files,
    IReadOnlyList<string>? Labels,
    byte[]? Sample
)
{
    /// <summary>The part <c>columns</c>; null: there was none.</summary>
    public IReadOnlyList<string>? Columns { get; init; }

    /// <summary>The texts of the parts that describe the preprocessing, by name; null if there are none.</summary>
    public IReadOnlyDictionary<string, string>? Configuration { get; init; }
}
