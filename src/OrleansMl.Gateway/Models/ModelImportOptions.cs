namespace OrleansMl.Gateway.Models;

/// <summary>Caller-supplied metadata for an imported ONNX file.</summary>
/// <param name="CommandId">Makes the registration happen once.</param>
/// <param name="Labels">Class labels by index; may be empty.</param>
/// <param name="Task">As in a model's signature.</param>
/// <param name="Source">Where the file came from.</param>
/// <param name="Missing">Inputs that may have missing values, in addition to those the file declares; <c>all</c>: every input that supports them.</param>
/// <param name="By">The caller.</param>
internal sealed record ModelImportOptions(
    string CommandId,
    IReadOnlyList<string> Labels,
    string Task,
    string Source,
    IReadOnlyList<string> Missing,
    string By
);
