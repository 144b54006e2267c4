using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Core.Training.Versions;
using static System.FormattableString;

namespace OrleansMl.Core.Outcomes;

/// <summary>
/// Decides when a version of this cluster replaces one from a bundle. A few local rows can neither train a better version nor show that it is
/// worse, so not losing is not enough.
/// </summary>
public static class ImportedChampions
{
    private const int MinRows = 100;
    private const int MinJudgedRows = 20;

    /// <summary>Checks whether a candidate is an application's own training for the class and the label of an imported version.</summary>
    public static bool IsChallenged(ModelVersionSnapshot served, ModelVersionSnapshot candidate) =>
        served is { Lineage: { Bundle: not null, IsRule: false }, RowClass: not null }
        && candidate.Lineage.Bundle is null
        && candidate.RowClass == served.RowClass
        && VersionKinds.HaveSameTargets(candidate, served);

    /// <summary>Returns why the imported version stays; null if the candidate is clearly better.</summary>
    /// <param name="all">Their comparison on the same rows; null if there is none.</param>
    public static string? FindObjection(ModelVersionId imported, SliceScore? all) =>
        all is { Rows: >= MinJudgedRows }
        && LossComparison.Of(all).IsBetter(LossComparison.Significant)
            ? null
            : $"it is not clearly better than the imported {imported}";

    /// <summary>Returns why a cycle trains no challenger yet, or null.</summary>
    internal static string? FindObstacle(RetrainedTask champion, DatasetManifest rows) =>
        rows.Rows >= MinRows && TrainableLabels.Vary(champion, rows)
            ? null
            : Invariant(
                $"The imported {champion.Version.Id} stays, because a challenger needs {MinRows} rows with different outcomes."
            );
}
