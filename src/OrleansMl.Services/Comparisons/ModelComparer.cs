using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Features;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Validation;
using OrleansMl.Services.Comparisons.Shards;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Comparisons;

/// <summary>Scores the same rows with two versions through the normal prediction path, and compares their predictions with the ground truth.</summary>
public sealed class ModelComparer(
    IGrainFactory grains,
    ScoringCalls calls,
    ModelSignatures signatures,
    ILocalArtifacts artifacts,
    IDatasetShards shards,
    IRowExpressions expressions,
    ShardJobs jobs,
    IInferenceEngine? engine = null,
    BlockingRowReader? reader = null
)
{
    private const int MinSampleRows = 30;

    private readonly ScoringCalls _calls = calls.WithoutMonitoring();

    /// <summary>Whether another model stands in for the version, whose stored predictions then do not apply.</summary>
    private bool ReplacesModel { get; init; }

    /// <summary>Whether the predictions come from a compute slot, which only this silo can reach.</summary>
    private bool IsOnSlot { get; init; }

    private ComparisonTask? Owner { get; init; }

    /// <inheritdoc cref="ScoringCalls.WithModel"/>
    internal ModelComparer WithModel(
        Func<IReadOnlyList<InferenceTensor>, Task<IReadOnlyList<InferenceTensor>>> model
    ) =>
        new(
            grains,
            _calls.WithModel(model),
            signatures,
            artifacts,
            shards,
            expressions,
            jobs,
            engine,
            reader
        )
        {
            ReplacesModel = true,
        };

    /// <summary>Returns an instance that works for a task, and runs versions on its compute slot if it has one.</summary>
    internal ModelComparer InTask(ComparisonTask task, ISlotModels? slot) =>
        new(
            grains,
            _calls.OnSlot(slot),
            signatures,
            artifacts,
            shards,
            expressions,
            jobs,
            engine,
            reader
        )
        {
            IsOnSlot = slot is not null,
            Owner = task,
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
        var chosen = await ComparedRowsReader.ChooseAsync(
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

        Task<ModelComparison> ScoreAsync(ComparedRows rows)
        {
            var job = new ComparisonJob(
                [.. models.Select(each => each.Id)],
                dataset.Id,
                featureSources,
                document.Split,
                document is PromoteDocument,
                IsFallback: !ReferenceEquals(rows, chosen)
            );
            return CompareOnAsync(job, rows, models, dataset, document, report, cancellationToken);
        }

        static bool IsEmpty(ModelComparison scores) =>
            scores.Unanswered == 0 && scores.Slices.All(slice => slice.Rows == 0);
    }

    /// <summary>Prepares the predictions for the chosen rows on this silo.</summary>
    internal async Task<RangePredictor> OpenAsync(
        ComparisonJob job,
        ModelVersionSnapshot[] models,
        DatasetManifest dataset,
        ComparedRows chosen,
        CancellationToken cancellationToken
    )
    {
        chosen = await new LearnedCases(grains, artifacts, shards).ExcludeAsync(
            chosen,
            models,
            dataset,
            cancellationToken
        );
        var sides = await SidesAsync(
            models,
            dataset,
            job.FeatureSources,
            chosen,
            cancellationToken
        );
        try
        {
            foreach (var (model, side) in models.Zip(sides))
            {
                if (
                    job.Split == "test"
                    && !ReplacesModel
                    && JudgedRows.NeedModel(model, dataset, hasRival: models.Length > 1)
                )
                    side.JudgedModel = await JudgedModels.LoadAsync(
                        artifacts,
                        engine,
                        model,
                        cancellationToken
                    );
            }

            var images = await DatasetImages.OpenAsync(artifacts, dataset, cancellationToken);
            var weakLabels = job.Split == "test" ? FindWeakLabels(dataset, sides[0]) : [];
            return new(_calls, shards, artifacts, dataset, chosen, sides, images, weakLabels);
        }
        catch
        {
            sides.ForEach(side => side.Dispose());
            throw;
        }
    }

    private static IReadOnlyList<ProbabilisticLabels> FindWeakLabels(
        DatasetManifest dataset,
        ComparedSide side
    ) => ProbabilisticLabels.FindAll(dataset, side.Outputs.Select(output => output.Truth.Name));

    private async Task<ModelComparison> CompareOnAsync(
        ComparisonJob job,
        ComparedRows chosen,
        ModelVersionSnapshot[] models,
        DatasetManifest dataset,
        EvaluateDocument document,
        Func<long, Task> report,
        CancellationToken cancellationToken
    )
    {
        var model = models[0];
        using var predictor = await OpenAsync(job, models, dataset, chosen, cancellationToken);
        using var program = PrepareSlices(document, dataset);
        var sides = predictor.Sides;
        var first = sides[0];
        var second = sides.ElementAtOrDefault(1);

        var weakLabels = FindWeakLabels(dataset, first);
        var tally = new ComparisonTally(
            (path, columns, skip, take) => shards.ReadRows(path, columns, skip, take),
            model,
            dataset,
            sides,
            program,
            [.. document.Slices.Keys]
        )
        {
            Implausible = await FindImplausibleAsync(model, first, dataset, cancellationToken),
        };

        var ranges = ComparisonRanges.Of(models, dataset, chosen);
        var key = JsonSerializer.Serialize(job, ContractsJson.Options);
        var shardJob = new ShardJob<ComparisonJob, FileRange>(
            Owner?.Id,
            job,
            ranges.ConvertAll(range => new ShardInput<FileRange>(
                range,
                $"{key} {dataset.ErasedAt:O} {range}",
                range.Rows
            ))
        )
        {
            Report = Owner?.Report,
            Role = IsOnSlot ? null : SiloRoles.Serve,
            MaxConcurrency = 1,
        };
        var next = 0;
        await foreach (
            var predicted in jobs.RunAsync(
                ComparisonShards.Name,
                predictor,
                shardJob,
                cancellationToken
            )
        )
        {
            var range = ranges[next++];
            if (predicted.Rows.Length == 0)
                continue;

            using var file = await artifacts.AcquireAsync(range.File, cancellationToken);
            var done = await DedicatedThread.RunAsync(
                () => tally.Add(file.Path, range.Skip, range.Rows, predicted.Rows, predicted.Sides),
                cancellationToken
            );
            if (Owner?.Report is null)
                await report(done);
        }

        var unanswered = tally.Unanswered;
        var scores = tally.ToScores();
        foreach (var whole in scores.DistinctBy(score => score.Output))
        {
            RequireFit(sides[0], whole.Metrics, whole.Rows);
            RequireFit(sides[^1], whole.Against, whole.Rows);
        }
        var warnings = await FindWarningsAsync(models, sides, dataset, cancellationToken);
        warnings.AddRange(tally.Implausible.Select(labels => labels.Note));
        if (unanswered == 0 && !first.HasScored && first.DescribeRejected() is { } rejection)
            throw new InvalidInputException(rejection);

        // If the candidate failed to predict rows, report that instead. Unseen rows may be too few to fill every slice.
        if (unanswered == 0 && !chosen.IsFiltered)
            RequireRows(scores, dataset, document);

        List<ModelVersionId> judged =
        [
            .. sides.Where(side => side.Notes.HasUsedJudged).Select(side => side.Model),
        ];
        return new ModelComparison
        {
            Model = model.Id,
            Features = first.Notes.Features,
            AgainstFeatures = second?.Notes.Features,
            Imputed = first.Notes.Imputed,
            AgainstImputed = second?.Notes.Imputed,
            Dataset = dataset.Id,
            RowNote = predictor.Chosen.Describe(judged),
            LearnedCases = predictor.Chosen.LearnedCases?.Count,
            JudgedFits = judged.Count > 0 ? judged : null,
            Unanswered = unanswered,
            WithoutTruth = tally.WithoutTruth,
            Warnings = warnings.Count > 0 ? warnings : null,
            Slices = scores,
            HasFunctionLabels = weakLabels.Any(labels =>
                document.Split == "test" ? !labels.TestsOnHumanLabels : labels.HasFunctionRows
            ),
            LabelNote = ProbabilisticLabels.Describe(weakLabels, document.Split),
        };
    }

    private async Task<IReadOnlyList<ImplausibleLabels>> FindImplausibleAsync(
        ModelVersionSnapshot model,
        ComparedSide side,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        List<string> targets =
        [
            .. side
                .Outputs.Where(output => output.IsRegression)
                .Select(output => output.Truth.Name),
        ];
        return reader is null || targets.Count == 0 || ImplausibleLabels.AreKeptBy(model)
            ? []
            : await reader.FindImplausibleAsync(targets, dataset, cancellationToken);
    }

    private async Task<List<string>> FindWarningsAsync(
        ModelVersionSnapshot[] models,
        List<ComparedSide> sides,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        return models
            .Where((_, i) => sides[i].JudgedModel is null)
            .Select(version => UnseenRows.Warn(version, dataset))
            .Prepend(await BlockedRows.FindWarningAsync(grains, dataset.Id, cancellationToken))
            .Concat(sides.Select(side => side.DescribeRejected()))
            .OfType<string>()
            .Concat(sides.SelectMany(side => side.DescribeUnknownLabels()))
            .ToList();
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
                ComparisonTally.SliceColumns(dataset),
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
        var read = ComparisonTally.SliceColumns(dataset);
        foreach (var shard in dataset.Shards)
        {
            using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            using var batches = shards.ReadRows(file.Path, read, 0, long.MaxValue).GetEnumerator();
            while (await DedicatedThread.RunAsync(batches.MoveNext, cancellationToken))
            {
                var batch = batches.Current;
                var columns = read.Zip(batch.Columns)
                    .ToDictionary(pair => pair.First.Name, pair => pair.Second);
                var parts = program?.Run(batch.Columns, batch.Rows) ?? [];
                foreach (var row in batch.RowsOf(document.Split == "all" ? null : document.Split))
                    rows.Add(
                        (
                            [.. parts.Select(part => part.Texts![row])],
                            RowKey.Of(dataset, model, columns, row)
                        )
                    );
            }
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
}
