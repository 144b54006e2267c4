using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Explanations;
using OrleansMl.Core.Explanations.Scores;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports.Explanations;

/// <summary>Presents the SHAP values of a report's sample.</summary>
internal sealed class ShapSummary(
    ReportContext context,
    ExplainedSample sample,
    ShapProblem problem,
    ShapValues shap
)
{
    private const int ChartFeatures = 10;
    private const int ChartRows = 200;
    private const int Images = 8;
    private const int MaxExportedValues = 100_000;

    /// <summary>The explained quantity, such as "the log-odds of 'yes'".</summary>
    private string Quantity
    {
        get
        {
            var label =
                problem.Element is { } element && context.IsClassification
                    ? $"'{context.Classes[element]}'"
                    : "each row's most probable class";
            return shap.Scale switch
            {
                _ when !context.IsClassification => shap.Scale == ShapScales.Output
                    ? $"the predicted '{context.Label}'"
                    : $"the {shap.Scale} of the predicted '{context.Label}'",
                _ when sample.Predictions.Probabilities is null =>
                    $"the decision (0 or 1) for {label}",
                ShapScales.Logit => $"the logit (the score before the softmax) of {label}",
                _ => $"the {shap.Scale} of {label}",
            };
        }
    }

    /// <summary>States the method, and exports the values with their background.</summary>
    public void Describe(SectionWriter section)
    {
        var method = shap.Method == ShapValues.Sampled ? "Sampled" : $"Exact {shap.Method}";
        var source = context.Training.Count > 0 ? "training" : "evaluated";
        section.AddNote(
            $"{method} SHAP values of {shap.Values.Count:N0} rows, against a background of {problem.Background.Length} {source} rows. They explain {Quantity}."
        );

        var rows = shap.Values.Take(Math.Max(1, MaxExportedValues / sample.Names.Count));
        section.AddData(
            new ReportTable
            {
                Name = "shap_values",
                Title = "SHAP values",
                Description =
                    $"In each row, the base value and the SHAP values add up to {Quantity}.",
                Columns = ["row_number", "explained_class", "base_value", .. sample.Names],
                Rows = [.. rows.Select(ExportRow)],
            }
        );
        section.AddData(
            new ReportTable
            {
                Name = "shap_background",
                Title = "Background rows of the SHAP values",
                Columns = ["row_number"],
                Rows =
                [
                    .. sample
                        .Background.RowNumbers.Take(problem.Background.Length)
                        .Select(number => new ReportCell[] { (double)number }),
                ],
            }
        );
    }

    public void AddBeeswarm(SectionWriter section, IReadOnlyList<int> ranking)
    {
        // The most important feature is drawn at the top.
        int[] features = [.. ranking.Take(ChartFeatures).Reverse()];
        var rows = Math.Min(ChartRows, shap.Values.Count);
        var jitter = new SplitMix64((ulong)context.Seed);
        section.Add(
            new ReportChart
            {
                Name = "shap_summary",
                Title = "SHAP values",
                Description =
                    $"Each dot shows how much a feature raised or lowered {Quantity} in one row. Its color shows whether a numeric feature was low or high.",
                Kind = ChartKind.Scatter,
                XLabel = $"SHAP value ({shap.Scale})",
                Categories = [.. features.Select(feature => sample.Names[feature])],
                Series =
                [
                    new ReportSeries
                    {
                        Name = "rows",
                        X =
                        [
                            .. features.SelectMany(feature =>
                                shap.Values.Take(rows).Select(row => (double)(float)row[feature])
                            ),
                        ],
                        Y =
                        [
                            .. Enumerable
                                .Range(0, features.Length * rows)
                                .Select(i =>
                                    Math.Round((i / rows) + ((jitter.NextDouble() - 0.5) / 2), 2)
                                ),
                        ],
                        Color = [.. features.SelectMany(feature => Ranks(feature, rows))],
                    },
                ],
            }
        );
    }

    /// <summary>Shows the values of an image model, whose features are patches.</summary>
    public void AddPatches(SectionWriter section)
    {
        var (_, across) = sample.Table.Patches!.Value;
        section.Add(
            new ReportChart
            {
                Name = "patch_importance",
                Title = "Importance of image regions",
                Description =
                    $"The mean absolute SHAP value of each patch, over {shap.Values.Count} images.",
                Kind = ChartKind.HeatMap,
                XLabel = "patch column",
                YLabel = "patch row",
                Categories = [.. Enumerable.Range(1, across).Select(column => $"{column}")],
                Series =
                [
                    .. shap.MeanAbsolute()
                        .Chunk(across)
                        .Select((row, i) => new ReportSeries { Name = $"{i + 1}", Y = row }),
                ],
            }
        );
        if (
            sample.Rows
            is not {
                Schema: [{ Shape: [var height, var width, _] }, ..],
                Columns: [{ Pixels: not null }, ..]
            }
        )
            return;

        var side = sample.Table.PatchSide;
        section.Add(
            new ReportGallery
            {
                Name = "shap_patches",
                Title = "SHAP values of image patches",
                Description = $"Red patches raise {Quantity}, and blue patches lower it.",
                Images = [.. shap.Values.Take(Images).Select(Draw)],
            }
        );

        ReportImage Draw(double[] patches, int row) =>
            new ImageColumnRenderer(sample.Rows, 0).Overlay(
                row,
                [
                    .. Enumerable
                        .Range(0, height * width)
                        .Select(pixel =>
                            patches[(pixel / width / side * across) + (pixel % width / side)]
                        ),
                ],
                $"row {sample.Rows.RowNumbers[row]} {ClassOf(row)}".TrimEnd()
            );
    }

    private string? ClassOf(int row) => context.Classes.ElementAtOrDefault(shap.Elements[row]);

    private IReadOnlyList<ReportCell> ExportRow(double[] values, int row) =>
        [
            (double)sample.Rows.RowNumbers[row],
            ClassOf(row),
            shap.Bases[row],
            .. values.Select(value => (ReportCell)value),
        ];

    /// <summary>Returns each value's rank from 0 to 1; NaN for categories and missing values.</summary>
    private IEnumerable<double> Ranks(int feature, int rows)
    {
        var described = sample.Table.Features[feature];
        double[] values =
        [
            .. Enumerable
                .Range(0, rows)
                .Select(row =>
                    described.IsCategorical ? double.NaN : sample.Table.Number(feature, row)
                ),
        ];
        List<double> sorted = [.. values.Where(value => !double.IsNaN(value)).Distinct().Order()];
        return values.Select(value =>
            double.IsNaN(value)
                ? double.NaN
                : Math.Round(sorted.BinarySearch(value) / Math.Max(1.0, sorted.Count - 1), 2)
        );
    }
}
