using System.Text.Json;

namespace OrleansMl.Services.Flows;

/// <summary>The result of a flow step.</summary>
/// <param name="Value">JSON for later steps.</param>
/// <param name="By">The execution ID: <c>work/ID</c>.</param>
/// <param name="IsCached">Whether the same was done before.</param>
/// <param name="Refusal">The reason dependent steps must not run, or null.</param>
public sealed record StepResult(
    JsonElement Value,
    string? By = null,
    bool IsCached = false,
    string? Refusal = null
)
{
    /// <summary>An informational note on a successful step, or null.</summary>
    public string? Note { get; init; }
}
