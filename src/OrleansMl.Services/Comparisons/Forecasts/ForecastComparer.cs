using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Comparisons.Forecasts;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Services.Comparisons.Forecasts;

/// <summary>Compares forecasts on windows that neither was fitted on.</summary>
internal sealed class ForecastComparer(
    IGrainFactory grains,
    ForecastScorer scorer,
    ModelComparer comparer
) : IVersionScorer
{
    private const string Test = "test";

    public bool Covers(ModelVersionSnapshot version) =>
        TaskRegistry.Of(version.Signature) is ForecastTask;

    public async Task<VersionScores> ScoreAsync(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        string? split,
        CancellationToken cancellationToken
    )
    {
        var scored = await scorer.ScoreAsync(
            [version],
            dataset,
            split ?? Test,
            permute: true,
            _ => Task.CompletedTask,
            cancellationToken
        );
        return new(
            new(scored.Evaluator, scored.Rows),
            await DedicatedThread.RunAsync(scored.ToEvaluation, cancellationToken),
            scored.IsHeldOut,
            [scored.Note, .. scored.Warnings],
            scored.Schema,
            scored.Columns,
            scored.Permuted
        );
    }

    /// <summary>Checks a comparison, and returns its rows: by default those of the version that was trained on the newer data.</summary>
    /// <exception cref="InvalidInputException">The versions, the dataset and the slices do not fit together.</exception>
    public async Task<DatasetManifest> ChooseRowsAsync(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        EvaluateDocument document,
        CancellationToken cancellationToken
    )
    {
        if (
            document.Dataset is null
            && models[^1].Lineage.Dataset is { } other
            && other.Name == dataset.Id.Name
            && other.Version > dataset.Id.Version
        )
            dataset = await grains
                .GetGrain<IDatasetGrain>(other.Name)
                .GetVersionAsync(other.Version, cancellationToken)
                ?? dataset;

        comparer.PrepareSlices(document, dataset)?.Dispose();
        await scorer.CheckAsync(models, dataset, cancellationToken);
        return dataset;
    }

    /// <summary>Evaluates a version, and optionally another, by slice.</summary>
    /// <param name="report">Receives the number of forecasts so far.</param>
    public async Task<ModelComparison> CompareAsync(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        EvaluateDocument document,
        Func<long, Task> report,
        CancellationToken cancellationToken
    )
    {
        var done = 0L;
        var scored = await scorer.ScoreAsync(
            models,
            dataset,
            document.Split,
            permute: false,
            CountAsync,
            cancellationToken
        );
        if (document is PromoteDocument or { Split: Test } && scored.Against is not null)
            RequireHeldOut(scored, models, dataset);

        var slices = await DedicatedThread.RunAsync(
            () => Slice(scored, dataset, document),
            cancellationToken
        );
        if (slices.Find(slice => slice.Rows == 0) is { } empty)
            throw new InvalidInputException(
                $"{dataset.Id} has no rows with ground truth in the slice '{empty.Slice}'. {scored.Note}"
            );

        List<string> warnings = [.. scored.Warnings];
        if (
            await BlockedRows.FindWarningAsync(grains, dataset.Id, cancellationToken) is { } blocked
        )
            warnings.Insert(0, blocked);
        if (scored.Against is not null && ForecastUnits.SplitsWindows(scored.Rows))
            warnings.Add(
                "There are so few windows that the significance test treats their parts as independent, which may overstate the significance."
            );

        return new()
        {
            Model = models[0].Id,
            Against = models.ElementAtOrDefault(1)?.Id,
            Dataset = dataset.Id,
            Unanswered = scored.Unanswered,
            LabelNote = scored.Note,
            Warnings = warnings.Count > 0 ? warnings : null,
            Slices = slices,
        };

        Task CountAsync(long rows)
        {
            done += rows;
            return report(done);
        }
    }

    /// <summary>Returns the candidate's and the champion's metrics on the same windows, for promotion rules.</summary>
    /// <param name="splits">The splits that the rules name; null stands for the default.</param>
    public async Task<PairedEvaluations> RescoreAsync(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        IEnumerable<string?> splits,
        CancellationToken cancellationToken
    )
    {
        List<Evaluation> candidate = [];
        List<Evaluation> champion = [];
        List<string> notes = [];
        foreach (
            var split in splits
                .Select(split => split ?? Test)
                .Intersect([Test, SharedWindows.Backtest])
        )
        {
            var scored = await scorer.ScoreAsync(
                models,
                dataset,
                split,
                permute: false,
                _ => Task.CompletedTask,
                cancellationToken
            );
            RequireHeldOut(scored, models, dataset);

            notes.AddRange(scored.Warnings.Prepend(scored.Note));
            var other = scored with { Rows = scored.Against ?? scored.Rows };
            candidate.Add(await DedicatedThread.RunAsync(scored.ToEvaluation, cancellationToken));
            champion.Add(await DedicatedThread.RunAsync(other.ToEvaluation, cancellationToken));
        }
        return new(candidate, champion, [.. notes.Distinct()]);
    }

    private static void RequireHeldOut(
        ScoredForecasts scored,
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset
    )
    {
        if (!scored.IsHeldOut)
            throw new InvalidInputException(
                $"dataset: {models[0].Id} or {models[^1].Id} was fitted on each value of {dataset.Id} that could be scored, so the comparison would be biased. Set 'dataset' to a version with later rows."
            );
    }

    private List<SliceScore> Slice(
        ScoredForecasts scored,
        DatasetManifest dataset,
        EvaluateDocument document
    )
    {
        using var program = comparer.PrepareSlices(document, dataset);
        var values = program?.Run(scored.Columns, scored.Rows.Count);
        var accumulator = new OutputComparisonAccumulator([.. document.Slices.Keys]);
        foreach (var (i, row) in scored.Rows.Index())
        {
            ScoredPrediction? other = scored.Against is { } against
                ? new(scored.Evaluator, against[i])
                : null;
            accumulator.Add(
                new(scored.Evaluator, row) { Baseline = scored.Baseline[i] },
                other,
                slice => values![slice].Texts![i]
            );
        }
        return
        [
            .. accumulator
                .ToScores()
                .Select(
                    (slice, i) => WithRegressionMetrics(slice, i == 0 ? scored.TargetVariance : 0)
                ),
        ];
    }

    /// <summary>Callers rely on a forecast's comparison having the keys of a regression's.</summary>
    /// <param name="variance">The variance of the true values; 0 omits R².</param>
    private static SliceScore WithRegressionMetrics(SliceScore slice, double variance)
    {
        return slice with
        {
            Metrics = Convert(slice.Metrics),
            Against = Convert(slice.Against),
            Baseline = Convert(slice.Baseline),
        };

        Dictionary<string, double> Convert(IReadOnlyDictionary<string, double> metrics)
        {
            var renamed = ComparedMetrics.ToWire(metrics);
            if (
                variance > 0
                && metrics.TryGetValue(MetricNames.RootMeanSquaredError, out var error)
            )
                renamed[MetricNames.R2] = 1 - (error * error / variance);
            return renamed;
        }
    }
}
