using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons.Forecasts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Forecasts;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Comparisons.Forecasts;

/// <summary>Scores forecasts out of sample, for comparisons and reports.</summary>
public sealed class ForecastScorer(
    SeriesHistories histories,
    ModelSignatures signatures,
    ScoringCalls calls,
    IInferenceEngine engine,
    ILocalArtifacts artifacts,
    IDatasetShards shards
)
{
    /// <summary>Checks that the versions forecast the same series, and that the dataset has their inputs.</summary>
    /// <exception cref="InvalidInputException">They cannot be compared.</exception>
    internal async Task CheckAsync(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        var own = await histories.GetPlanAsync(models[0].Id, cancellationToken);
        var other = await histories.GetPlanAsync(models[^1].Id, cancellationToken);
        if (!own.HasSeriesOf(other))
            throw new InvalidInputException(
                $"Cannot compare the versions: {models[0].Id} forecasts {Describe(own)}, but {models[^1].Id} forecasts {Describe(other)}. To promote without a comparison, set 'if: any', and use no rule that names the champion."
            );

        foreach (var model in models)
            (
                await signatures.OfRowsAsync(model.Id, RowSource.Of(dataset), cancellationToken)
            ).Dispose();

        static string Describe(ForecastPlan plan) =>
            $"'{plan.Target}' by {string.Join(", ", plan.Columns().SkipLast(1))} in steps of {plan.Grid!.Describe()} from {plan.Grid.Format(plan.Grid.Anchor)}";
    }

    /// <summary>Scores one or two versions on the same windows. Without test rows, the split <c>test</c> means the values after training, or else the backtest.</summary>
    /// <param name="permute">Whether to fill <see cref="ScoredForecasts.Permuted"/>.</param>
    /// <param name="report">Receives the size of each finished batch.</param>
    internal async Task<ScoredForecasts> ScoreAsync(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        string split,
        bool permute,
        Func<long, Task> report,
        CancellationToken cancellationToken
    )
    {
        var sides = await ReadSidesAsync(models, dataset, cancellationToken);
        var reference = WindowSelection.ChooseReference(sides, side => side.Plan);
        var selection = new WindowSelection(sides);
        var windows = await DedicatedThread.RunAsync(
            () => selection.Choose(split, reference.Plan.UsesSplitsOf(dataset)),
            cancellationToken
        );
        if (windows.Rows.Count == 0)
            throw new InvalidInputException(
                $"{dataset.Id} has no values to score in the split '{split}'. {reference.Table.Problems.Values.FirstOrDefault($"A series needs {sides.Max(side => side.Plan.MinHistory())} values before the first that is scored.")}"
            );

        List<DatasetColumn> schema =
        [
            .. dataset.Schema.Where(column => FeatureColumns.Holds(column.Kind)),
        ];
        var columns = new WindowColumns(schema, reference, windows.Rows);
        await FillAsync(columns, schema, dataset, cancellationToken);

        var truth = new WindowTruth(reference, windows.Rows);
        List<string> warnings = [.. selection.Warn(windows)];
        var baseline = await DedicatedThread.RunAsync(truth.ScoreBaseline, cancellationToken);
        var own = await ScoreSideAsync(sides[0], columns.ByName);
        var other = sides.Count > 1 ? await ScoreSideAsync(sides[^1], columns.ByName) : own;
        int[] kept =
        [
            .. Enumerable
                .Range(0, own.Length)
                .Where(i => own[i].HasValue && other[i].HasValue && baseline[i].HasValue),
        ];
        if (kept.Length == 0)
            throw new InvalidInputException(
                string.Join(' ', warnings.Prepend($"No value of {dataset.Id} could be scored."))
            );

        // Stored forecasts do not react to their inputs.
        var permutes =
            permute
            && windows.Rows.All(row =>
                selection.SourceOf(sides[0], row) is not ForecastSource.Stored
            );
        Dictionary<string, IReadOnlyList<ScoredRow>> permuted = [];
        foreach (
            var column in schema.Where(column => permutes && sides[0].IsCovariate(column.Name))
        )
            permuted[column.Name] = Keep(
                await ScoreSideAsync(sides[0], columns.Shuffle(column, kept))
            );

        return new()
        {
            Split = windows.Split,
            IsHeldOut = windows.IsHeldOut,
            Note = windows.Describe(reference.Table.Grid),
            Evaluator = truth.Evaluator,
            Rows = Keep(own),
            Against = sides.Count > 1 ? Keep(other) : null,
            Baseline = Keep(baseline),
            Permuted = permuted,
            TargetVariance = truth.VarianceOf(kept),
            Schema = schema,
            Columns = schema.ConvertAll(column => columns.Take(column, kept)),
            Unanswered = own.Zip(other).Count(pair => pair is (null, not null)),
            Warnings = [.. warnings.Distinct()],
        };

        ScoredRow[] Keep(ScoredRow?[] rows) => Array.ConvertAll(kept, i => rows[i]!.Value);

        async Task<ScoredRow?[]> ScoreSideAsync(
            ForecastSide side,
            IReadOnlyDictionary<string, ColumnBatch> cells
        )
        {
            using var inputs = await signatures.OfRowsAsync(
                side.Version.Id,
                RowSource.Of(dataset),
                cancellationToken
            );
            using var version = new VersionForecasts(
                side,
                selection,
                inputs,
                calls.WithoutMonitoring(),
                engine
            );
            var forecasts = await version.PredictAsync(
                windows.Rows,
                cells,
                report,
                cancellationToken
            );
            var scores = await DedicatedThread.RunAsync(
                () => truth.Score(forecasts),
                cancellationToken
            );
            if (scores.Count(score => score is null) is > 0 and var missing)
                warnings.Add(
                    $"{side.Version.Id} cannot score {Plurals.Count(missing, "row")}, which the metrics omit. First error: {version.Rejection?.TrimEnd('.') ?? "the forecast is not finite"}."
                );
            if (Imputations.Summarize(version.Imputed) is { } imputed)
                warnings.Add($"{side.Version.Id}: {imputed}");
            return scores;
        }
    }

    private async Task<List<ForecastSide>> ReadSidesAsync(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        await CheckAsync(models, dataset, cancellationToken);
        ForecastPlan[] plans =
        [
            await histories.GetPlanAsync(models[0].Id, cancellationToken),
            await histories.GetPlanAsync(models[^1].Id, cancellationToken),
        ];
        var reference = WindowSelection.ChooseReference(plans, plan => plan);
        List<ForecastSide> sides = [];
        foreach (var model in models.DistinctBy(model => model.Id))
        {
            var plan = await histories.GetPlanAsync(model.Id, cancellationToken);
            var table = await histories.ReadEvaluatedAsync(model.Id, dataset, cancellationToken);
            var stored = await histories.GetBacktestsAsync(model, cancellationToken);
            sides.Add(new(model, plan, table, stored, reference.Grid!));
        }
        return sides;
    }

    private async Task FillAsync(
        WindowColumns columns,
        List<DatasetColumn> schema,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        foreach (var shard in dataset.Shards)
        {
            using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            using var batches = shards
                .ReadRows(file.Path, schema, 0, long.MaxValue)
                .GetEnumerator();
            while (await DedicatedThread.RunAsync(batches.MoveNext, cancellationToken))
                columns.Add(batches.Current);
        }
    }
}
