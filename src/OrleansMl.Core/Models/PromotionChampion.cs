using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Models;

/// <summary>The version with the alias <c>champion</c>, which <c>champion.…</c> refers to in a rule.</summary>
/// <param name="Warnings">Its warnings; null if it was not checked.</param>
public sealed record PromotionChampion(
    int Version,
    IReadOnlyList<Evaluation> Evaluations,
    IReadOnlyList<TrainingWarning>? Warnings = null
)
{
    /// <summary>Its reports, newest first.</summary>
    public IReadOnlyList<ReportSummary> Reports { get; init; } = [];

    /// <summary>Both versions' scores on the same rows, which comparisons between them use; null if their stored scores are comparable.</summary>
    public PairedEvaluations? Paired { get; init; }
}
