using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Screening;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Cli.Work;

internal static class ResultText
{
    private const int Longest = 500;

    public static void Show(CliSession session, string kind, string result)
    {
        switch (kind)
        {
            case "evaluate":
                Show(session, Read<ModelComparison>(result));
                break;
            case "promote":
                var decided = Read<PromotedVersion>(result);
                if (decided.Comparison is { } comparison)
                    Show(session, comparison);
                session.Line(
                    decided.Reason == Promotions.AlreadyHasAlias
                        ? $"{decided.Model} already has the alias '{decided.Alias}', so nothing changed"
                        : $"{decided.Model} was {(decided.IsPromoted ? "" : "not ")}promoted to '{decided.Alias}': {decided.Reason}"
                );
                break;
            case "validate" when Read<DataReport>(result).Anomalies is { Count: > 0 } anomalies:
                foreach (var anomaly in anomalies)
                    session.Line(
                        $"{(anomaly.Blocks ? "blocking anomaly" : "note")}: {anomaly.Text}"
                    );
                break;
            case "flow":
                foreach (var step in Read<FlowRun>(result).Steps)
                    session.Line(FlowStepText.Describe(step));
                break;
            case "report":
                var report = Read<ReportSummary>(result);
                session.Line(
                    $"{report.Critical} critical findings and {report.Warnings} warnings; to read the report, run: oml model report {report.Model}{(report.IsFull ? " --full" : "")}"
                );
                break;
            case "quantize":
                QuantizationText.Show(session, Read<QuantizationResult>(result));
                break;
            case "screen":
                ScreeningText.Show(session, Read<ScreeningResult>(result));
                break;
            case "features":
                FeatureResultText.ShowPublished(session, result);
                break;
            case "training-set":
                FeatureResultText.ShowTrainingSet(session, result);
                break;
            case "label":
                LabelingText.Show(session, Read<LabelingResult>(result));
                break;
            case "label-analysis":
                LabelingText.Show(session, Read<LabelingAnalysis>(result));
                break;
            default:
                session.Line(
                    result.Length <= Longest
                        ? $"result {result}"
                        : "the result is too long to display; use --json to see it"
                );
                break;
        }
    }

    private static void Show(CliSession session, ModelComparison comparison)
    {
        session.Table(
            comparison.Slices,
            ("slice", s => s.Output is null ? s.Slice : $"{s.Output}, {s.Slice}"),
            ("rows", s => TextFormat.Count(s.Rows)),
            ($"{comparison.Model}", s => First(s.Metrics)),
            ($"{comparison.Against}", s => First(s.Against)),
            (
                "loss reduction",
                s =>
                    s.Noise is null
                        ? ""
                        : $"{s.Gain:G3} ± {s.Noise:G3}{(s.IsBetter ? ": better" : s.IsWorse ? ": worse" : "")}"
            )
        );
        foreach (var whole in comparison.Slices.DistinctBy(slice => slice.Output))
        {
            if (whole.PositiveClass is { } positive)
                session.Line(
                    $"positive class{(whole.Output is null ? "" : $" of {whole.Output}")}: '{positive}' (for precision, recall, F1 and PR AUC)"
                );
        }
        if (comparison.Features is { } features)
            session.Line($"{comparison.Model}: {features}");
        if (comparison.AgainstFeatures is { } others)
            session.Line($"{comparison.Against}: {others}");
        if (Imputations.Summarize(comparison.Imputed ?? []) is { } imputed)
            session.Line($"{comparison.Model}: {imputed}");
        if (Imputations.Summarize(comparison.AgainstImputed ?? []) is { } othersImputed)
            session.Line($"{comparison.Against}: {othersImputed}");
        if (comparison.LabelNote is { } labels)
            session.Line(labels);
        foreach (var warning in comparison.Warnings ?? [])
            session.Line($"warning: {warning}");
        if (comparison.Unanswered > 0)
            session.Line(
                $"{Plurals.Count(comparison.Unanswered, "row was", "rows were")} excluded because only {comparison.Against} could score {(comparison.Unanswered == 1 ? "it" : "them")}"
            );
    }

    private static string First(IReadOnlyDictionary<string, double> metrics) =>
        metrics.Select(metric => $"{metric.Key} {metric.Value:0.###}").FirstOrDefault("");

    private static T Read<T>(string json) =>
        JsonSerializer.Deserialize<T>(json, ContractsJson.Options)!;
}
