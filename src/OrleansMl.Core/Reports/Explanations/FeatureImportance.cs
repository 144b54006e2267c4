using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Regression;

namespace OrleansMl.Core.Reports.Explanations;

/// <summary>Ranks the features by their mean absolute SHAP value, measures their permutation importance, and reports what stands out.</summary>
internal sealed class FeatureImportance(
    ReportContext context,
    ExplainedSample sample,
    double[] shap
)
{
    public const int TableRows = 50;
    private const int ChartRows = 20;
    private const int MinRows = 50;
    private const int NamedFeatures = 10;

    /// <summary>A feature with this fraction of all importance carries nearly everything.</summary>
    private const double DominantFraction = 0.8;

    /// <summary>Real targets are rarely predicted this well: the loss is at most this fraction of the loss without the dominant feature.</summary>
    private const double SuspiciousLoss = 0.05;

    /// <summary>A feature with less than this fraction of the top feature's importance counts as unused.</summary>
    private const double UnusedFraction = 0.001;

    private readonly double _total = shap.Sum();

    /// <summary>The features, most important first.</summary>
    public IReadOnlyList<int> Ranking { get; } =
    [.. Enumerable.Range(0, shap.Length).OrderByDescending(feature => shap[feature])];

    private string LossName =>
        context.Quantile is null ? sample.Predictions.LossName : "pinball loss";

    public void Write(SectionWriter section)
    {
        var budget = context.PredictionBudget / 4;
        var measured = Math.Min(Math.Min(TableRows, shap.Length), budget / MinRows);
        var rows = Math.Min(sample.Rows.Count, budget / Math.Max(1, measured));
        var losses = Losses(sample.Predictions, sample.Rows.Targets[..rows]);
        var increases = Ranking
            .Take(rows > 1 ? measured : 0)
            .ToDictionary(feature => feature, feature => Permute(feature, losses));

        AddTable(section, increases, rows);
        section.Add(
            Chart("mean |SHAP|", Ranking.Select(feature => (sample.Names[feature], shap[feature])))
        );
        if (_total == 0)
        {
            section.AddFinding(
                FindingSeverity.Warning,
                "constant_prediction",
                "No input changes the model's prediction.",
                "all SHAP values are 0",
                "Check that the inputs are not constant and that training ran long enough."
            );
            return;
        }

        var top = Ranking[0];
        section.AddMetric(
            "top_feature_fraction",
            "Fraction of all importance in the top feature",
            shap[top] / _total
        );
        var isLeak = AddDominant(section, losses.Average(), increases.GetValueOrDefault(top).Mean);
        AddUnused(section, increases, isReported: !isLeak);
    }

    // Squared error does not reward a feature that predicts the spread of the target, which a quantile depends on.
    private double[] Losses(ReportPredictions predictions, double[] targets) =>
        context.Quantile is { } level
            ?
            [
                .. targets.Select(
                    (target, row) =>
                        RegressionEvaluator.PinballLoss(
                            predictions.Values[row] - target,
                            (float)level
                        )
                ),
            ]
            : predictions.Losses(targets);

    /// <summary>Returns the mean increase in loss, with its 95% margin, when each row takes a feature from another row.</summary>
    private (double Mean, double Margin) Permute(int feature, double[] losses)
    {
        List<double> increases = [];
        foreach (var rows in Enumerable.Range(0, losses.Length).Chunk(sample.BatchRows))
        {
            // The sample is in random order, so the next row is a random one.
            var inputs = sample.Table.Compose(rows.Length, (i, each) =>
                each == feature ? (rows[i] + 1) % sample.Rows.Count : rows[i]
            );
            var permuted = Losses(
                context.Model.Predict(inputs),
                ColumnRows.Take(sample.Rows.Targets, 1, rows)
            );
            increases.AddRange(permuted.Select((loss, i) => loss - losses[rows[i]]));
        }

        var mean = increases.Average();
        var variance = increases.Sum(each => Math.Pow(each - mean, 2)) / (increases.Count - 1);
        return (mean, 1.96 * Math.Sqrt(variance / increases.Count));
    }

    private void AddTable(
        SectionWriter section,
        Dictionary<int, (double Mean, double Margin)> increases,
        int rows
    )
    {
        var shown =
            shap.Length > TableRows
                ? $" These are the top {TableRows} of {shap.Length:N0} features."
                : "";
        section.Add(
            new ReportTable
            {
                Name = "feature_importance",
                Title = "Feature importance",
                Description =
                    $"The mean absolute SHAP value shows how much a feature moves the prediction. Permutation importance shows how much the mean {LossName} rises when the feature is shuffled. It was measured on {rows:N0} rows.{shown}",
                Columns =
                [
                    "feature",
                    "mean |SHAP|",
                    "fraction",
                    "permutation importance",
                    "± (95%)",
                ],
                Rows = [.. Ranking.Take(TableRows).Select(Row)],
            }
        );

        IReadOnlyList<ReportCell> Row(int feature)
        {
            var (mean, margin) = increases.GetValueOrDefault(feature, (double.NaN, double.NaN));
            return [sample.Names[feature], shap[feature], shap[feature] / _total, mean, margin];
        }
    }

    /// <summary>Draws the first features of a ranking.</summary>
    public static ReportChart Chart(
        string measure,
        IEnumerable<(string Name, double Value)> features
    )
    {
        var shown = features.Take(ChartRows).ToList();
        return new()
        {
            Name = "feature_importance",
            Title = "Feature importance",
            Kind = ChartKind.Bar,
            XLabel = "feature",
            YLabel = measure,
            Categories = [.. shown.Select(feature => feature.Name)],
            Series =
            [
                new ReportSeries
                {
                    Name = measure,
                    Y = [.. shown.Select(feature => feature.Value)],
                },
            ],
        };
    }

    /// <summary>Reports a feature that carries nearly everything, and returns whether it looks like a leak.</summary>
    private bool AddDominant(SectionWriter section, double loss, double increase)
    {
        var name = sample.Names[Ranking[0]];
        var fraction = shap[Ranking[0]] / _total;

        // Token IDs and their masks are one text.
        var repeated = Math.Max(0, sample.Names.Intersect(context.TokenColumns).Count() - 1);
        if (shap.Length - repeated < 3 || fraction < DominantFraction)
            return false;

        var isLeak = increase > 0 && loss <= SuspiciousLoss * (loss + increase);
        section.AddFinding(
            isLeak ? FindingSeverity.Warning : FindingSeverity.Info,
            isLeak ? "possible_leak" : "dominant_feature",
            isLeak
                ? $"The model predicts '{context.Label}' almost perfectly from '{name}' alone. This feature may leak the target."
                : $"The model relies almost entirely on '{name}'.",
            $"{fraction:0%} of all importance; shuffling it changes the mean {LossName} from {loss:G3} to {loss + increase:G3}",
            $"Check that '{name}' is known at prediction time and is not derived from '{context.Label}'. If '{name}' leaks the target, exclude it and train again."
        );
        return isLeak;
    }

    private void AddUnused(
        SectionWriter section,
        Dictionary<int, (double Mean, double Margin)> increases,
        bool isReported
    )
    {
        // Permutation sees more rows than SHAP does, and so may find the effect of a rare value.
        var largestShap = shap[Ranking[0]];
        var largestIncrease = increases.GetValueOrDefault(Ranking[0]).Mean;
        List<string> unused =
        [
            .. Ranking
                .Where(feature => shap[feature] < UnusedFraction * largestShap)
                .Where(feature =>
                    increases.GetValueOrDefault(feature).Mean
                    <= UnusedFraction * Math.Abs(largestIncrease)
                )
                .Select(feature => sample.Names[feature])
                // A graph needs its masks and token types even where they change nothing.
                .Where(name => !context.TokenColumns.Contains(name))
                .Select(name => $"'{name}'"),
        ];
        section.AddMetric("unused_features", "Features with no measurable effect", unused.Count);
        if (unused.Count == 0 || !isReported)
            return;

        var more =
            unused.Count > NamedFeatures ? $" and {unused.Count - NamedFeatures:N0} more" : "";
        section.AddFinding(
            FindingSeverity.Info,
            "unused_features",
            $"The model makes almost no use of {string.Join(", ", unused.Take(NamedFeatures))}{more} in the sampled rows.",
            $"{unused.Count:N0} of {shap.Length:N0} features have less than {UnusedFraction:0.0%} of the top feature's importance",
            "If you expected these features to matter, check their values. If not, train without these features, so that prediction requests need not include them."
        );
    }
}
