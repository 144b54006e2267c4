using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Training.Diagnostics;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Reports;

/// <summary>Reports the diagnostics of the run that trained a version.</summary>
public sealed class DebuggingSection : IReportSection
{
    private const int MaxPoints = 200;

    /// <summary>With these findings, the model has learned nothing that holds for new rows.</summary>
    private static readonly string[] Critical =
    [
        TrainingFindingCodes.ShiftedLabels,
        TrainingFindingCodes.MemorizedNoise,
        TrainingFindingCodes.LossNotFalling,
    ];

    /// <inheritdoc/>
    public string Name => ReportSections.Debugging;

    /// <inheritdoc/>
    public bool NeedsRows => false;

    /// <inheritdoc/>
    public void Write(ReportContext context, SectionWriter section)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(section);
        AddCurves(context.Curves, section);
        if (context.Run?.Diagnostics is not { } diagnostics)
        {
            section.Skip(
                "training diagnostics",
                "they are not recorded for imported, federated, online or differentially private models, for forecasts and anomaly models, or by release 0.2.0 and earlier"
            );
            return;
        }

        section.AddMetric(
            "findings",
            "Training faults found",
            diagnostics.Findings.Count,
            higherIsBetter: false
        );
        foreach (var finding in diagnostics.Findings)
            section.AddFinding(
                Critical.Contains(finding.Code)
                    ? FindingSeverity.Critical
                    : FindingSeverity.Warning,
                finding.Code,
                finding.Message,
                finding.Figure,
                finding.Advice
            );
        if (diagnostics.Sanity is { } sanity)
            section.AddNote(sanity);
        AddLayers(diagnostics.Layers, section);
    }

    private static void AddLayers(IReadOnlyList<LayerDiagnostics> layers, SectionWriter section)
    {
        if (layers.Count == 0)
            return;

        if (layers.Max(layer => layer.DeadFraction) is { } dead)
            section.AddMetric(
                "dead_units",
                "Fraction of dead units in the worst layer",
                dead,
                higherIsBetter: false
            );
        if (layers.Max(layer => layer.SaturatedFraction) is { } saturated)
            section.AddMetric(
                "saturated_units",
                "Fraction of saturated activations in the worst layer",
                saturated,
                higherIsBetter: false
            );

        section.Add(
            new ReportTable
            {
                Name = "layers",
                Title = "Layers",
                Description =
                    "Gradient norms and update ratios are medians over sampled steps. The update ratio is the size of a weight update relative to the weights. A ratio of about 0.001 to 0.01 is healthy.",
                Columns =
                [
                    "layer",
                    "type",
                    "gradient norm",
                    "update ratio",
                    "dead units",
                    "saturated",
                ],
                Rows =
                [
                    .. layers.Select(
                        IReadOnlyList<ReportCell> (layer) =>
                            [
                                layer.Name,
                                layer.Type,
                                layer.GradientNorm ?? double.NaN,
                                layer.UpdateRatio ?? double.NaN,
                                layer.DeadFraction ?? double.NaN,
                                layer.SaturatedFraction ?? double.NaN,
                            ]
                    ),
                ],
            }
        );
    }

    private static void AddCurves(IReadOnlyList<MetricPoint> points, SectionWriter section)
    {
        List<ReportSeries> series = [];
        foreach (var name in (string[])["train", "validation"])
        {
            var curve = points
                .Where(point => point.Series == name && point.Values.ContainsKey(MetricNames.Loss))
                .ToList();
            curve = [.. curve.Chunk((curve.Count / MaxPoints) + 1).Select(chunk => chunk[^1])];
            if (curve.Count > 1)
                series.Add(
                    new ReportSeries
                    {
                        Name = name,
                        X = [.. curve.Select(point => (double)point.Step)],
                        Y = [.. curve.Select(point => point.Values[MetricNames.Loss])],
                    }
                );
        }
        if (series.Count == 0)
            return;

        section.Add(
            new ReportChart
            {
                Name = "learning_curves",
                Title = "Learning curves",
                Description =
                    "If the validation loss rises while the training loss falls, the model is overfitting.",
                Kind = ChartKind.Line,
                XLabel = "step",
                YLabel = "loss",
                Series = series,
            }
        );
    }
}
