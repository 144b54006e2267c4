using System.Text.Json;

namespace OrleansMl.Services.Flows;

/// <summary>What came of a step.</summary>
/// <param name="Value">JSON for later steps.</param>
/// <param name="By">What did it: <c>work/ID</c>.</param>
/// <param name="IsCached">Whether the same was done before.</param>
/// <param name="Refusal">Why nothing must follow from it; null: all is well.</param>
public sealed record StepResult(
    JsonElement Value,
    string? By = null,
    bool IsCached = false,
    string? Refusal = null
)
{
    /// <summary>What is to be said of it though all is well; null: nothing.</summary>
    public string? Note { get; init; }
}
