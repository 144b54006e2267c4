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
);
