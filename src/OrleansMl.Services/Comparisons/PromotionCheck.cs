using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Comparisons;

/// <summary>Whether a version meets a promotion's <c>if</c>, and why.</summary>
internal sealed record PromotionCheck(
    bool IsPassed,
    string Reason,
    ModelComparison? Comparison = null
)
{
    /// <inheritdoc cref="PromotedVersion.Summary"/>
    public string? Summary { get; init; }

    /// <inheritdoc cref="PromotedVersion.Warnings"/>
    public IReadOnlyList<string>? Warnings { get; init; }
}
