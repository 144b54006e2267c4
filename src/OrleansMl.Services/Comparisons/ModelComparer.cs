using System.Runtime.CompilerServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Features;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Comparisons;

/// <summary>Scores the same rows with two versions through the normal prediction path, and compares their predictions with the ground truth.</summary>
public sealed class ModelComparer(
    IGrainFactory grains,
    ScoringCalls calls,
    ModelSignatures signatures,
    ILocalArtifacts artifacts,
    IDatasetShards shards,
    IRowExpressions expressions
)
{
    private const int BatchRows = 1_024;
    private const int MinSampleRows = 30;

    private readonly ScoringCalls _calls = calls.WithoutMonitoring();

    /// <summary>Whether another model stands in for the version, whose stored predictions then do not apply.</summary>
    private bool ReplacesModel { get; init; }

    /// <inheritdoc cref="ScoringCalls.WithModel"/>
    internal ModelComparer WithModel(
        Func<IReadOnlyList<InferenceTensor>, Task<IReadOnlyList<InferenceTensor>>> model
    ) =>
        new(grains, _calls.WithModel(model), signatures, artifacts, shards, expressions)
        {
            ReplacesModel = true,
        };

    /// <inheritdoc cref="ScoringCalls.OnSlot"/>
    internal ModelComparer OnSlot(ISlotModels? slot) =>
        new(grains, _calls.OnSlot(slot), signatures, artifacts, shards, expressions)
        {
            ReplacesModel = ReplacesModel,
        };

    /// <summary>Evaluates a version, and optionally a baseline, on a dataset.</summary>
    /// <param name="other">The baseline version, or null.</param>
    /// <param name="featureSources">The versions of the feature views' tables, from <see cref="FindFeatureSourcesAsync"/>.</param>
    /// <param name="document">Selects the rows and slices.</param>
    /// <param name="report">Receives the number of rows processed.</param>
    /// <exception cref="InvalidInputException">The split has no rows, or none has ground truth.</exception>
    public async Task<ModelComparison> CompareAsync(
        ModelVersionSnapshot model,
        ModelVersionSnapshot? other,
        DatasetManifest dataset,
        IReadOnlyList<string> featureSources,
        EvaluateDocument document,
        Func<long, Task> report,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        ArgumentNullException.ThrowIfNull(report);
        ArgumentNullException.ThrowIfNull(dataset);
        ArgumentNullException.ThrowIfNull(model);
        ModelVersionSnapshot[] models =
            other is null || other.Id == model.Id ? [model] : [model, other];
        var chosen = await ComparedRows.ChooseAsync(
            grains,
            ReplacesModel ? null : artifacts,
            models,
            dataset,
            document,
            cancellationToken
        );
        var comparison = await ScoreAsync(chosen);
        if (IsEmpty(comparison) && chosen.Fallback is { } fallback)
            comparison = await ScoreAsync(fallback);

        comparison = comparison with { Against = other?.Id };
        return IsEmpty(comparison) && chosen.IsFiltered
            ? comparison with
            {
                RowNote = null,
                Slices = [new() { Slice = OutputComparisonAccumulator.All, Rows = 0 }],
                Warnings = [.. comparison.Warnings ?? [], chosen.ExplainAbsence()],
            }
            : comparison;

        Task<ModelComparison> ScoreAsync(ComparedRows rows) =>
            CompareOnAsync(
                rows,
                models,
                dataset,
                featureSources,
                document,
                report,
                cancellationToken
            );

        static bool IsEmpty(ModelComparison scores) =>
            scores.Unanswered == 0 && scores.Slices.All(slice => slice.Rows == 0);
    }

    private async Task<ModelComparison> CompareOnAsync(
        ComparedRows chosen,
        ModelVersionSnapshot[] models,
        DatasetManifest dataset,
        IReadOnlyList<string> featureSources,
        EvaluateDocument document,
        Func<long, Task> report,
        CancellationToken cancellationToken
    )
    {
        var model = models[0];
        var sides = await SidesAsync(models, dataset, featureSources, chosen, cancellationToken);
        using var first = sides[0];
        using var second = sides.ElementAtOrDefault(1);
        using var program = PrepareSlices(document, dataset);
        var outputs = sides[0].Outputs;
        OutputComparisonAccumulator[] tallies =
        [
            .. outputs.Select(_ => new OutputComparisonAccumulator([.. document.Slices.Keys])),
        ];

        var weakLabels = ProbabilisticLabels.FindAll(
            dataset,
            outputs.Select(output => output.Truth.Name)
        );
        var done = 0L;
        var unanswered = 0L;
        var withoutTruth = 0L;
        using var images = await DatasetImages.OpenAsync(artifacts, dataset, cancellationToken);
        await foreach (
            var (batch, start, columns, parts) in ReadAsync(
                dataset,
                program,
                chosen,
                cancellationToken
            )
        )
        {
            var wanted = chosen.Select(batch, start);
            foreach (var labels in document.Split == "test" ? weakLabels : [])
                wanted = [.. wanted.Where(row => labels.IsScored(columns[labels.Source], row))];
            withoutTruth += wanted.Count(row =>
                !outputs.Any(output => output.HasTruth(columns[output.Truth.Name], row))
            );

            List<InputBatch> joined = [];
            foreach (var side in sides)
                joined.Add(
                    await side.JoinAsync(columns, images, batch.Rows, wanted, cancellationToken)
                );
            var scored = _calls.OverlapAsync(
                SplitForAll(joined, wanted),
                async rows =>
                    (rows, await PredictAsync(sides, joined, start, rows, cancellationToken)),
                () => sides.TrueForAll(side => side.HasScored)
            );
            await foreach (var (rows, predicted) in scored)
            {
                var predictions = sides
                    .Zip(predicted, (side, each) => side.Score(columns, each))
                    .ToList();
                unanswered += rows.Count(row =>
                    !Add(tallies, predictions, parts, row, RowKey.Of(dataset, model, columns, row))
                );
                done += rows.Length;
                await report(done);
            }
        }
        var scores = tallies
            .SelectMany(
                (tally, i) =>
                    tally
                        .ToScores()
                        .Select(score =>
                            score with
                            {
                                Output = outputs.Count > 1 ? outputs[i].Name : null,
                            }
                        )
            )
            .ToList();
        foreach (var whole in scores.DistinctBy(score => score.Output))
        {
            RequireFit(sides[0], whole.Metrics, whole.Rows);
            RequireFit(sides[^1], whole.Against, whole.Rows);
        }
        var warnings = await FindWarningsAsync(models, sides, dataset, cancellationToken);
        if (unanswered == 0 && !first.HasScored && first.DescribeRejected() is { } rejection)
            throw new InvalidInputException(rejection);

        // If the candidate failed to predict rows, report that instead. Unseen rows may be too few to fill every slice.
        if (unanswered == 0 && !chosen.IsFiltered)
            RequireRows(scores, dataset, document);

        List<ModelVersionId> judged =
        [
            .. sides.Where(side => side.HasUsedJudged).Select(side => side.Model),
        ];
        return new ModelComparison
        {
            Model = model.Id,
            Features = first.Features,
            AgainstFeatures = second?.Features,
            Imputed = first.Imputed,
            AgainstImputed = second?.Imputed,
            Dataset = dataset.Id,
            RowNote = chosen.Describe(judged),
            JudgedFits = judged.Count > 0 ? judged : null,
            Unanswered = unanswered,
            WithoutTruth = withoutTruth,
            Warnings = warnings.Count > 0 ? warnings : null,
            Slices = scores,
            HasFunctionLabels = weakLabels.Any(labels =>
                document.Split == "test" ? !labels.TestsOnHumanLabels : labels.HasFunctionRows
            ),
            LabelNote = ProbabilisticLabels.Describe(weakLabels, document.Split),
        };
    }

    private async Task<List<string>> FindWarningsAsync(
        ModelVersionSnapshot[] models,
        List<ComparedSide> sides,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        var warnings = models
            .Select(version => UnseenRows.Warn(version, dataset))
            .Prepend(await BlockedRows.FindWarningAsync(grains, dataset.Id, cancellationToken))
            .Concat(sides.Select(side => side.DescribeRejected()))
            .OfType<string>()
            .Concat(sides.SelectMany(side => side.DescribeUnknownLabels()))
            .ToList();
        foreach (var (version, side) in models.Zip(sides))
        {
            var units = await TrainingDatasets.CompareUnitsAsync(
                grains,
                artifacts,
                version,
                dataset,
                side.ColumnNames,
                cancellationToken
            );
            warnings.AddRange(units.Select(difference => $"For {version.Id}, {difference}."));
        }
        return warnings;
    }

    /// <summary>Checks that versions can be compared on a dataset, and returns the lineage names of the feature views and tables that they would read.</summary>
    /// <exception cref="InvalidInputException">The dataset lacks a column that a version needs.</exception>
    public async Task<IReadOnlyList<string>> FindFeatureSourcesAsync(
        IEnumerable<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        var sides = await SidesAsync(
            [.. models.DistinctBy(model => model.Id)],
            dataset,
            featureSources: [],
            chosen: null,
            cancellationToken
        );
        sides.ForEach(side => side.Dispose());
        return [.. sides.SelectMany(side => side.Inputs.FeatureSources ?? [])];
    }

    /// <summary>Type-checks and compiles a comparison's slices; returns null if it has none.</summary>
    /// <exception cref="InvalidInputException">A slice's expression is invalid.</exception>
    internal IRowProgram? PrepareSlices(EvaluateDocument document, DatasetManifest dataset) =>
        document.Slices.Count == 0
            ? null
            : expressions.Prepare(
                SliceColumns(dataset),
                [
                    .. document.Slices.Select(slice => new RowExpression(
                        slice.Key,
                        slice.Value,
                        ColumnKind.Text
                    )),
                ]
            );

    /// <summary>Reads the slice values and the key of each row in the document's split, in the dataset's order.</summary>
    internal async Task<List<(string?[] Slices, RowKey? Key)>> ReadSlicesAsync(
        ModelVersionSnapshot model,
        DatasetManifest dataset,
        EvaluateDocument document,
        CancellationToken cancellationToken
    )
    {
        using var program = PrepareSlices(document, dataset);
        List<(string?[], RowKey?)> rows = [];
        await foreach (
            var (batch, _, columns, parts) in ReadAsync(
                dataset,
                program,
                chosen: null,
                cancellationToken
            )
        )
        {
            foreach (var row in batch.RowsOf(document.Split == "all" ? null : document.Split))
                rows.Add(
                    (
                        [.. (parts ?? []).Select(part => part.Texts![row])],
                        RowKey.Of(dataset, model, columns, row)
                    )
                );
        }

        return rows;
    }

    /// <summary>Rejects a comparison in which the split or a slice has no rows.</summary>
    internal static void RequireRows(
        IEnumerable<SliceScore> scores,
        DatasetManifest dataset,
        EvaluateDocument document
    )
    {
        if (scores.FirstOrDefault(score => score.Rows == 0) is { } empty)
            throw new InvalidInputException(
                $"{dataset.Id} has no rows with ground truth in {(empty.Slice == OutputComparisonAccumulator.All ? $"the split '{document.Split}'" : $"the slice '{empty.Slice}'")}.{(dataset.Splits.Test == 0 && document.Split != "all" ? " The dataset has no test split: import it with test rows, or specify another dataset." : "")}"
            );
    }

    private async IAsyncEnumerable<(
        DatasetBatch Batch,
        long Start,
        Dictionary<string, ColumnBatch> Columns,
        IReadOnlyList<ColumnBatch>? Slices
    )> ReadAsync(
        DatasetManifest dataset,
        IRowProgram? slices,
        ComparedRows? chosen,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var single = SliceColumns(dataset);
        var end = 0L;
        foreach (var shard in dataset.Shards)
        {
            var start = end;
            end += shard.Rows;
            if (chosen?.MayInclude(shard, start) == false)
                continue;

            using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            using var batches = shards
                .ReadRows(file.Path, dataset.Schema, 0, long.MaxValue)
                .GetEnumerator();
            while (await ScoringCalls.OffPoolAsync(batches.MoveNext, cancellationToken))
            {
                var batch = batches.Current;
                var columns = dataset
                    .Schema.Zip(batch.Columns)
                    .ToDictionary(pair => pair.First.Name, pair => pair.Second);
                yield return (
                    batch,
                    start,
                    columns,
                    slices?.Run([.. single.Select(column => columns[column.Name])], batch.Rows)
                );
                start += batch.Rows;
            }
        }
    }

    private static IEnumerable<int[]> SplitForAll(List<InputBatch> sides, int[] rows) =>
        sides[0].Split(rows, BatchRows).SelectMany(part => sides[^1].Split(part, BatchRows));

    private static List<DatasetColumn> SliceColumns(DatasetManifest dataset) =>
        [.. dataset.Schema.Where(column => FeatureColumns.Holds(column.Kind))];

    /// <summary>Rejects a version that is never correct: its labels do not match the data's, so any model would beat it.</summary>
    private static void RequireFit(
        ComparedSide side,
        IReadOnlyDictionary<string, double> metrics,
        long rows
    )
    {
        if (
            rows >= MinSampleRows
            && metrics.TryGetValue("accuracy", out var accuracy)
            && accuracy == 0
        )
            throw new InvalidInputException(
                $"{side.Model} misclassified all {rows} rows. {side.DescribeUnknownLabels().FirstOrDefault("Check that the model's class labels match those in the data.")} You can set the model's labels with 'oml model import --labels'."
            );
    }

    /// <summary>Counts a row for each output that all versions predicted. Returns false if only the baseline predicted an output.</summary>
    private static bool Add(
        OutputComparisonAccumulator[] tallies,
        List<Dictionary<int, ScoredPrediction>[]> predictions,
        IReadOnlyList<ColumnBatch>? parts,
        int row,
        RowKey? key
    )
    {
        var isAnswered = true;
        for (var i = 0; i < tallies.Length; i++)
        {
            ScoredPrediction? beside =
                predictions.Count > 1 && predictions[1][i].TryGetValue(row, out var other)
                    ? other
                    : null;
            if (!predictions[0][i].TryGetValue(row, out var prediction))
                isAnswered &= beside is null;
            else if (predictions.Count == 1 || beside is not null)
                tallies[i]
                    .Add(prediction with { Key = key }, beside, slice => parts![slice].Texts![row]);
        }
        return isAnswered;
    }

    /// <summary>Prepares each version with the outputs common to all, in the same order.</summary>
    private async Task<List<ComparedSide>> SidesAsync(
        ModelVersionSnapshot[] models,
        DatasetManifest dataset,
        IReadOnlyList<string> featureSources,
        ComparedRows? chosen,
        CancellationToken cancellationToken
    )
    {
        var outputs = ComparedOutputs.Pair(models, dataset);
        List<ComparedSide> sides = [];
        var rows = RowSource.Of(dataset) with { FeatureSources = featureSources };
        foreach (var (i, model) in models.Index())
        {
            var inputs = await signatures.OfRowsAsync(model.Id, rows, cancellationToken);
            sides.Add(
                new ComparedSide(model.Id, inputs, outputs[i]) { Judged = chosen?.JudgedOf(i) }
            );
        }
        return sides;
    }

    /// <summary>Returns each version's predictions for the same rows of a batch that begins at a position.</summary>
    private async Task<List<List<PredictedBatch>>> PredictAsync(
        List<ComparedSide> sides,
        List<InputBatch> joined,
        long start,
        int[] positions,
        CancellationToken cancellationToken
    )
    {
        List<List<PredictedBatch>> predicted = [];
        foreach (var (side, inputs) in sides.Zip(joined))
        {
            var byJudged = positions.ToLookup(row => side.Judged?.Contains(start + row) == true);
            List<PredictedBatch> parts = [];
            if (byJudged.Contains(true))
            {
                side.HasUsedJudged = true;
                parts.Add(side.Judged!.Take(start, [.. byJudged[true]]));
            }
            if (byJudged.Contains(false))
            {
                var rows = await inputs.ReadAsync([.. byJudged[false]], cancellationToken);
                parts.Add(
                    await _calls.ScoreAsync(side.Model, rows, side.HasScored, cancellationToken)
                );
            }
            predicted.Add(parts);
        }
        return predicted;
    }
}
