using OrleansMl.Cli.Effects;
using OrleansMl.Cli.Work;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;

[assembly: ResultText<ComparisonText, ModelComparison>("evaluate")]
[assembly: ResultText<ComparisonText, PromotedVersion>("promote")]

namespace OrleansMl.Cli.Work;

/// <summary>Prints the results of evaluations and promotions.</summary>
internal sealed class ComparisonText : IResultText<ModelComparison>, IResultText<PromotedVersion>
{
    public static void Show(CliSession session, PromotedVersion result)
    {
        if (result.Comparison is { } comparison)
            Show(session, comparison);
        foreach (var warning in (result.Warnings ?? []).Except(result.Comparison?.Warnings ?? []))
            session.Line($"warning: {warning}");
        session.Line(
            result.HadAlias
                ? $"{result.Model} already has the alias '{result.Alias}', so nothing changed"
                : $"{result.Model} was {(result.IsPromoted ? "" : "not ")}promoted to '{result.Alias}': {Promotions.Summarize(result)}"
        );
        EffectText.Show(session, result.Effects);
    }

    public static void Show(CliSession session, ModelComparison result)
    {
        session.Table(
            Promotions.Tabulate(result),
            ("metric", row => row.Title),
            ($"{result.Model}", row => TextFormat.Number(row.Value)),
            ($"{result.Against}", row => row.Against is { } other ? TextFormat.Number(other) : "")
        );
        session.Line("");

        session.Table(
            result.Slices,
            ("slice", s => s.Output is null ? s.Slice : $"{s.Output}, {s.Slice}"),
            ("rows", s => TextFormat.Count(s.Rows)),
            ($"{result.Model}", s => First(s.Metrics)),
            ($"{result.Against}", s => First(s.Against)),
            ("loss reduction", s =>
                s.Noise is null
                    ? ""
                    : $"{s.Gain:G3} ± {s.Noise:G3}{(s.IsBetter ? ": better" : s.IsWorse ? ": worse" : "")}{(s.Loss is null ? "" : $" ({s.Loss})")}"
            )
        );
        foreach (var whole in result.Slices.DistinctBy(slice => slice.Output))
        {
            if (whole.PositiveClass is { } positive)
                session.Line(
                    $"positive class{(whole.Output is null ? "" : $" of {whole.Output}")}: '{positive}' (for precision, recall, F1 and PR AUC)"
                );
        }
        ShowNotes(session, result);
    }

    /// <summary>Prints what was imputed or left out, and the warnings.</summary>
    public static void ShowNotes(CliSession session, ModelComparison result)
    {
        if (result.Features is { } features)
            session.Line($"{result.Model}: {features}");
        if (result.AgainstFeatures is { } others)
            session.Line($"{result.Against}: {others}");
        if (Imputations.Summarize(result.Imputed ?? []) is { } imputed)
            session.Line($"{result.Model}: {imputed}");
        if (Imputations.Summarize(result.AgainstImputed ?? []) is { } othersImputed)
            session.Line($"{result.Against}: {othersImputed}");
        if (result.RowNote is { } rows)
            session.Line(rows);
        if (result.LabelNote is { } labels)
            session.Line(labels);
        foreach (var warning in result.Warnings ?? [])
            session.Line($"warning: {warning}");
        if (result.WithoutTruth > 0)
            session.Line(
                $"{Plurals.Count(result.WithoutTruth, "row was skipped because it has", "rows were skipped because they have")} no ground truth"
            );
        if (result.Unanswered > 0)
            session.Line(
                $"{Plurals.Count(result.Unanswered, "row was", "rows were")} excluded because only {result.Against} could score {(result.Unanswered == 1 ? "it" : "them")}"
            );
    }

    private static string First(IReadOnlyDictionary<string, double> metrics) =>
        metrics.Select(metric => $"{metric.Key} {metric.Value:0.###}").FirstOrDefault("");
}
