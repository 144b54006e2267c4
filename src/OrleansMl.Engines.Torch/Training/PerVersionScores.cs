using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>A split's scores per dataset version that added its rows. When fine-tuning, also aggregated over old and new rows.</summary>
internal sealed class PerVersionScores
{
    /// <summary>The maximum number of separate scores. Older versions are scored together, because every run and model version stores the scores.</summary>
    private const int MaxParts = 10;

    private readonly List<(int From, int Until, ModelMetrics Metrics)> _parts = [];

    private PerVersionScores(ModelMetrics all) => All = all;

    /// <summary>Scores of all rows.</summary>
    public ModelMetrics All { get; }

    /// <param name="table">One or more rows.</param>
    /// <param name="since">The base model's dataset version, if any.</param>
    /// <param name="baselines">The baselines to compare with.</param>
    /// <param name="evaluate">Adds the scores of a part of the rows.</param>
    public static PerVersionScores Of(
        SplitTable table,
        ModelPlan plan,
        int? since,
        IReadOnlyList<OutputBaseline> baselines,
        Action<RowPart, IReadOnlyList<ModelMetrics>> evaluate
    )
    {
        var scores = new PerVersionScores(new ModelMetrics(plan.Heads, baselines));
        var parts = table.Parts;
        if (parts.Count > 1)
        {
            var first = parts[Math.Max(0, parts.Count - MaxParts)].Version;
            scores.Add(parts[0].Version, first, plan);
            foreach (var part in parts.Where(part => part.Version > first))
                scores.Add(part.Version, part.Version, plan);
            if (since is { } last)
            {
                scores.Add(
                    parts[0].Version,
                    parts.LastOrDefault(p => p.Version <= last)?.Version,
                    plan
                );
                scores.Add(
                    parts.FirstOrDefault(p => p.Version > last)?.Version,
                    parts[^1].Version,
                    plan
                );
            }
        }
        // Adjacent parts that count for the same scores are evaluated together, since every append adds a part.
        for (var i = 0; i < parts.Count; )
        {
            var rows = parts[i];
            var metrics = scores.MetricsOf(rows);
            while (
                ++i < parts.Count
                && parts[i].Start == rows.Start + rows.Rows
                && scores.MetricsOf(parts[i]).SequenceEqual(metrics)
            )
                rows = rows with { Rows = rows.Rows + parts[i].Rows };
            evaluate(rows, metrics);
        }

        return scores;
    }

    /// <summary>Returns the scores of the rows added by a range of versions, or null.</summary>
    public IReadOnlyDictionary<string, double>? Find(int from, int until) =>
        _parts.FirstOrDefault(part => part.From == from && part.Until == until).Metrics?.Compute();

    /// <param name="before">The base model's scores, if any.</param>
    public IReadOnlyList<EvaluationPart> ToParts(PerVersionScores? before) =>
        [
            .. _parts
                .OrderBy(part => part.From)
                .ThenBy(part => part.Until)
                .Select(part => new EvaluationPart
                {
                    From = part.From,
                    Until = part.Until,
                    Examples = part.Metrics.Examples,
                    Metrics = Finite(part.Metrics.Compute()),
                    Before = Finite(
                        before?.Find(part.From, part.Until) ?? new Dictionary<string, double>()
                    ),
                }),
        ];

    private List<ModelMetrics> MetricsOf(RowPart rows) =>
        [
            All,
            .. _parts
                .Where(part => part.From <= rows.Version && rows.Version <= part.Until)
                .Select(part => part.Metrics),
        ];

    private void Add(int? from, int? until, ModelPlan plan)
    {
        if (
            from is { } first
            && until is { } last
            && !_parts.Any(part => part.From == first && part.Until == last)
        )
            _parts.Add((first, last, new ModelMetrics(plan.Heads)));
    }

    /// <summary>Drops non-finite values, which JSON cannot represent.</summary>
    private static Dictionary<string, double> Finite(IReadOnlyDictionary<string, double> metrics) =>
        metrics.Where(metric => double.IsFinite(metric.Value)).ToDictionary();
}
