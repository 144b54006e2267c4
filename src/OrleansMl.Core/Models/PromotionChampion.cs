using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Models;

/// <summary>The version behind the alias <c>champion</c>: what <c>champion.…</c> in a rule means.</summary>
/// <param name="Version">Its number.</param>
/// <param name="Evaluations">Its scores.</param>
/// <param name="Warnings">Its warnings; null if it was not checked.</param>
public sealed record PromotionChampion(
    int Version,
    IReadOnlyList<Evaluation> Evaluations,
    IReadOnlyList<TrainingWarning>? Warnings = null
)
{
    /// <summary>Its reports, newest first.</summary>
    public IReadOnlyList<ReportSummary> Reports { get; init; } = [];
}
