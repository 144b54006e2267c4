using OrleansMl.Contracts;
using OrleansMl.Contracts.Reports;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>Measures a model on corrupted copies of its rows.</summary>
internal sealed class CorruptionAnalysis(
    ReportContext context,
    IReadOnlyList<AttackedFeature> features,
    SectionWriter section
)
{
    private const int Levels = 3;
    private const double BudgetShare = 0.2;
    private const double NotableDamage = 0.25;

    private readonly RobustnessScore _score = new(context.IsClassification);

    public void Write()
    {
        var corruptions = ImageCorruptions
            .All.Concat(TableCorruptions.All)
            .Where(corruption => features.Any(corruption.AppliesTo))
            .ToList();
        if (corruptions.Count == 0)
            return;

        var (most, elements) = context.IsFull ? (5_000, 2_000_000) : (1_000, 160_000);
        var affordable = (int)(
            BudgetShare * context.PredictionBudget / (Levels * corruptions.Count)
        );
        if (affordable < RobustnessSection.MinimumRows)
        {
            section.Skip("corruptions", RobustnessSection.TooSlow(context));
            return;
        }

        var fitting = Math.Max(
            RobustnessSection.MinimumRows,
            elements / features.Sum(f => f.Width)
        );
        var clean = AttackedRows.Sample(context, Math.Min(Math.Min(most, affordable), fitting));
        List<(Corruption Corruption, double[] Scores)> results = [];
        foreach (var corruption in corruptions)
        {
            try
            {
                results.Add(
                    (
                        corruption,
                        [.. corruption.Levels.Select(level => Measure(clean, corruption, level))]
                    )
                );
            }
            catch (InvalidInputException error)
            {
                section.Skip(
                    corruption.Title,
                    $"the model rejects rows with this corruption. {error.Message}"
                );
            }
        }

        if (results.Count == 0)
            return;
        AddResults(clean, results);
        AddFinding(clean, results);
    }

    private double Measure(AttackedRows clean, Corruption corruption, double level)
    {
        var rows = clean.First(clean.Count).Rows;
        foreach (var feature in features.Where(corruption.AppliesTo))
        {
            var column = rows.Columns[feature.Index];
            if (
                corruption == TableCorruptions.Missing
                && column is { Missing: null, Numbers: null, Texts: null }
            )
            {
                column = column with { Missing = new bool[rows.Count] };
                rows = rows.With(feature.Index, column);
            }

            // Every level draws the same numbers, so that its curve shows the level and not the luck of the draw.
            var random = SplitMix64.For(context.Seed, RandomPurpose.Corruption, feature.Index);
            for (var row = 0; row < rows.Count; row++)
                corruption.Apply(feature, column, row, level, ref random);
        }
        return _score.Of(AttackedRows.Of(context, rows, context.Model.Predict(rows).Values).Errors);
    }

    private void AddResults(
        AttackedRows clean,
        List<(Corruption Corruption, double[] Scores)> results
    )
    {
        var before = _score.Of(clean.Errors);
        section.AddMetric(
            $"corruption_{_score.Suffix}",
            $"Mean {_score.Name} under corruptions ({clean.Count:N0} rows)",
            results.Average(result => result.Scores.Average()),
            _score.IsAccuracy
        );
        foreach (var (corruption, scores) in results)
            section.AddMetric(
                $"{corruption.Name}_{_score.Suffix}",
                $"{_score.Title} with {corruption.Title}, mean of {Levels} levels",
                scores.Average(),
                _score.IsAccuracy
            );

        section.Add(
            new ReportTable
            {
                Name = "corruptions",
                Title = $"{_score.Title} under corruptions",
                Description = $"Measured on {clean.Count:N0} rows.",
                Columns = ["corruption", "clean", "mild", "medium", "severe", "levels"],
                Rows =
                [
                    .. results.Select(result =>
                        (IReadOnlyList<ReportCell>)
                            [
                                result.Corruption.Name,
                                before,
                                .. result.Scores.Select(score => (ReportCell)score),
                                $"{string.Join(", ", result.Corruption.Levels)} ({result.Corruption.Unit})",
                            ]
                    ),
                ],
            }
        );
        section.Add(
            new ReportChart
            {
                Name = "corruption_severity",
                Title = $"{_score.Title} by severity of corruption",
                Kind = ChartKind.Line,
                XLabel = "severity",
                YLabel = _score.Name,
                Categories = ["clean", "mild", "medium", "severe"],
                Series =
                [
                    .. results.Select(result => new ReportSeries
                    {
                        Name = result.Corruption.Name,
                        Y = [before, .. result.Scores],
                    }),
                ],
            }
        );
    }

    private void AddFinding(
        AttackedRows clean,
        List<(Corruption Corruption, double[] Scores)> results
    )
    {
        var (corruption, scores) = results.MaxBy(result => _score.Damage(clean, result.Scores[1]));
        if (_score.Damage(clean, scores[1]) < NotableDamage)
            return;

        section.AddFinding(
            _score.Damage(clean, scores[0]) < NotableDamage
                ? FindingSeverity.Info
                : FindingSeverity.Warning,
            "corruption_sensitive",
            $"The model is sensitive to {corruption.Title}.",
            $"{_score.Name} {_score.Format(scores[1])} at level {corruption.Levels[1]} ({corruption.Unit}), against {_score.Format(_score.Of(clean.Errors))} on clean rows",
            corruption.Advice
        );
    }
}
