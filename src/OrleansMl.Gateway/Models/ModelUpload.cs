using OrleansMl.Core.Serving;

namespace OrleansMl.Gateway.Models;

/// <summary>What was sent to be imported.</summary>
/// <param name="Files">The ONNX file first, then those that hold its weights.</param>
/// <param name="Labels">The part <c>labels</c>; null: there was none.</param>
/// <param name="Sample">The part <c>sample</c>, a request that the model can answer; null: there was none.</param>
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
