using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Serving;

/// <summary>A model of another tool, read.</summary>
/// <param name="Path">The one file that holds all of it.</param>
/// <param name="Signature">What it takes and gives.</param>
/// <param name="Facts">What its file tells beside that.</param>
/// <param name="Refusal">Why it could not be run once on values that were made up, in the engine's words; null: it could.</param>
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
