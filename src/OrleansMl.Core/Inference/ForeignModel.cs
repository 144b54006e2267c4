using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Inference;

/// <summary>A parsed model from an external tool.</summary>
/// <param name="Path">The self-contained model file.</param>
/// <param name="Facts">Additional metadata from the file.</param>
/// <param name="Refusal">The engine's error from a test run on synthetic inputs, or null if the run succeeded.</param>
public sealed record ForeignModel(
    string Path,
    ModelSignature Signature,
    ModelFileMetadata Facts,
    string? Refusal
)
{
    /// <summary>The file before its graph was rewritten; null: <see cref="Path"/> is unchanged.</summary>
    public string? OriginalPath { get; init; }

    /// <summary><see cref="Signature"/> with what the graph and test runs show: the task, the classes and the true shapes. Null: nothing more is known.</summary>
    public ModelSignature? Measured { get; init; }

    /// <summary>The model before its batch size was made dynamic, which proved its rows independent; null if it was not.</summary>
    public ForeignModel? FixedBatch { get; init; }

    /// <summary>What was rewritten and how that was checked, as sentences.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
