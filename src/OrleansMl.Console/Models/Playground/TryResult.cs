using OrleansMl.Contracts.Serving;

namespace OrleansMl.Console.Models.Playground;

/// <summary>A prediction for the form's row.</summary>
/// <param name="Response">The response as the API gives it.</param>
/// <param name="Explanation">Its explanation; null if there is none.</param>
/// <param name="IsAgainstZero">Whether the baseline is all zeros, because the training means are unknown.</param>
/// <param name="WhyNotExplained">The reason why there is no explanation.</param>
public sealed record TryResult(
    PredictionResponse Response,
    Explanation? Explanation,
    bool IsAgainstZero,
    string? WhyNotExplained
)
{
    /// <summary>For each image file, a data URL of the image with the contributions of its regions.</summary>
    public IReadOnlyList<string> HeatMaps { get; init; } = [];
}
