using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Comparisons.Files;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Comparisons.Shards;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Comparisons;

/// <summary>Finds the versions that a document names, and compares them.</summary>
public sealed class ComparedVersions(
    IGrainFactory grains,
    ModelComparer comparer,
    IEnumerable<IVersionScorer> scorers,
    ILocalArtifacts artifacts,
    IModelFileEvaluator? evaluator = null
)
{
    private const string Model = "model/";

    private string? File { get; init; }

    /// <summary>The exact versions: the model, the other one where there is one, their feature views with their tables, and last the rows.</summary>
    /// <param name="alias">The baseline's alias, used if the document specifies no baseline.</param>
    /// <exception cref="NotFoundException">A version does not exist.</exception>
    public async Task<IReadOnlyList<string>> FindAsync(
        EvaluateDocument document,
        string alias,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        var model = await ResolveAsync(document.Model, "latest", cancellationToken)
            ?? throw new NotFoundException($"Model version {document.Model} was not found.");
        List<string> found = [LineageNodeIds.Of(model)];
        if (document.Against is { } against)
            found.Add(
                LineageNodeIds.Of(
                    await ResolveAsync(against, alias, cancellationToken)
                        ?? throw new NotFoundException($"Model version {against} was not found.")
                )
            );
        else if (await ResolveAsync($"{model.Name}@{alias}", alias, cancellationToken) is { } other)
            found.Add(LineageNodeIds.Of(other));

        var dataset = document.Dataset is { } reference
            ? await FindDatasetAsync(reference, cancellationToken)
            : (await GetAsync(model, cancellationToken)).Lineage.Dataset;
        if (dataset is { } known)
            found.Add(LineageNodeIds.Of(known));

        // A promotion without a condition scores nothing, so it needs no dataset.
        if (document is PromoteDocument { If: PromotionRequirement.Any })
            return found;
        if (dataset is null)
            throw new InvalidInputException(
                $"dataset: the model {model} was not trained in this cluster, so its dataset is unknown. Specify a dataset."
            );

        var (models, named) = await LoadAsync(found, cancellationToken);
        var rows = await UnseenRows.ChooseAsync(grains, named, models, document, cancellationToken);
        if (document.Split == EvaluateDocument.NewRows && !models.TrueForAll(IsScoredByRow))
            throw new InvalidInputException(
                $"split: '{EvaluateDocument.NewRows}' is not available for forecasts, or for models that compute their own loss. Choose another split."
            );
        if (FindScorer(models) is { } scorer)
        {
            rows = await scorer.ChooseRowsAsync(models, rows, document, cancellationToken);
            found[^1] = LineageNodeIds.Of(rows.Id);
            return found;
        }

        UnseenRows.RequireHoldOut(models, rows, document);
        found[^1] = LineageNodeIds.Of(rows.Id);
        comparer.PrepareSlices(document, rows)?.Dispose();
        if (ObjectiveComparer.Applies(models))
            return found;

        found.InsertRange(
            found.Count - 1,
            await comparer.FindFeatureSourcesAsync(models, rows, cancellationToken)
        );
        return found;
    }

    /// <inheritdoc cref="ModelComparer.WithModel"/>
    /// <param name="path">The model's file, which is scored if the version has an objective.</param>
    internal ComparedVersions WithModel(
        string path,
        Func<IReadOnlyList<InferenceTensor>, Task<IReadOnlyList<InferenceTensor>>> model
    ) => new(grains, comparer.WithModel(model), scorers, artifacts, evaluator) { File = path };

    /// <inheritdoc cref="ModelComparer.InTask"/>
    internal ComparedVersions InTask(ComparisonTask task, ISlotModels? slot = null) =>
        new(grains, comparer.InTask(task, slot), scorers, artifacts, evaluator);

    /// <summary>Returns whether comparisons score a version's served predictions, and can therefore choose any rows.</summary>
    internal static bool IsScoredByRow(ModelVersionSnapshot model) =>
        TaskRegistry.Of(model.Signature) is { Windows: null } and not GraphTask;

    /// <summary>Returns the model versions among the results of <see cref="FindAsync"/>.</summary>
    internal static IEnumerable<ModelVersionId> ModelsOf(IReadOnlyList<string> found) =>
        found
            .Where(node => node.StartsWith(Model, StringComparison.Ordinal))
            .Select(node =>
                ModelVersionId.Parse(node[Model.Length..], CultureInfo.InvariantCulture)
            );

    /// <summary>Compares the resolved versions.</summary>
    public async Task<ModelComparison> CompareAsync(
        IReadOnlyList<string> found,
        EvaluateDocument document,
        Func<long, Task> report,
        CancellationToken cancellationToken
    )
    {
        var (models, rows) = await LoadAsync(found, cancellationToken);
        if (FindScorer(models) is { } scorer)
            return await scorer.CompareAsync(models, rows, document, report, cancellationToken);

        var objectives = new ObjectiveComparer(comparer, artifacts, evaluator, File);
        if (
            ObjectiveComparer.Applies(models)
            && await objectives.CompareAsync(models, rows, document, cancellationToken)
                is { } comparison
        )
            return comparison;

        return await comparer.CompareAsync(
            models[0],
            models.ElementAtOrDefault(1),
            rows,
            found,
            document,
            report,
            cancellationToken
        );
    }

    /// <summary>Returns the scores of a document's versions on all of its rows.</summary>
    internal async Task<SliceScore> CompareAllAsync(
        EvaluateDocument document,
        CancellationToken cancellationToken
    )
    {
        var found = await FindAsync(document, PromotionPolicy.ChampionAlias, cancellationToken);
        var scores = await CompareAsync(
            found,
            document,
            _ => Task.CompletedTask,
            cancellationToken
        );
        return scores.Slices[0];
    }

    /// <summary>Scores both versions on the same rows for the rules that compare them; null if their stored scores are comparable.</summary>
    /// <param name="dataset">The dataset that the promotion names, or null.</param>
    /// <param name="split">The split of that dataset.</param>
    /// <exception cref="InvalidInputException">The versions are forecasts and have no such rows.</exception>
    internal async Task<PairedEvaluations?> RescoreAsync(
        ModelVersionSnapshot candidate,
        ModelVersionSnapshot champion,
        IReadOnlyList<PromotionRule> rules,
        DatasetVersionId? dataset,
        string split,
        CancellationToken cancellationToken
    )
    {
        var metrics = rules
            .Where(rule => rule.TestsChampion)
            .SelectMany(rule => rule.Metrics)
            .ToList();
        if (
            metrics.Count == 0
            || candidate.Id == champion.Id
            || !ComparedEvaluations.AreNeeded(
                candidate.Signature,
                candidate.Lineage,
                candidate.Evaluations,
                champion
            )
        )
            return null;
        if (FindScorer([candidate]) is not { } scorer)
            return await PairAsync(candidate, champion, dataset, split, cancellationToken);

        var document = new EvaluateDocument
        {
            Model = $"{candidate.Id}",
            Against = $"{champion.Id}",
            Dataset = dataset?.ToString(),
        };
        var found = await FindAsync(document, PromotionPolicy.ChampionAlias, cancellationToken);
        var (models, rows) = await LoadAsync(found, cancellationToken);
        return await scorer.RescoreAsync(
            models,
            rows,
            metrics.Select(metric => metric.Split),
            cancellationToken
        );
    }

    private IVersionScorer? FindScorer(List<ModelVersionSnapshot> models) =>
        scorers.FirstOrDefault(scorer => models.TrueForAll(scorer.Covers));

    private async Task<PairedEvaluations?> PairAsync(
        ModelVersionSnapshot candidate,
        ModelVersionSnapshot champion,
        DatasetVersionId? dataset,
        string split,
        CancellationToken cancellationToken
    )
    {
        var document = new PromoteDocument
        {
            Model = $"{candidate.Id}",
            Against = $"{champion.Id}",
            Dataset = dataset?.ToString(),
            Split = split,
        };
        try
        {
            var found = await FindAsync(document, PromotionPolicy.ChampionAlias, cancellationToken);
            var scores = await CompareAsync(
                found,
                document,
                _ => Task.CompletedTask,
                cancellationToken
            );
            return ComparedEvaluations.Pair(scores, candidate, champion);
        }
        catch (InvalidInputException) when (dataset is null)
        {
            // The champion cannot score these rows, as after a column was dropped, so each version's own test scores are all there is.
            return null;
        }
    }

    private async Task<(List<ModelVersionSnapshot> Models, DatasetManifest Rows)> LoadAsync(
        IReadOnlyList<string> found,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(found);
        var models = new List<ModelVersionSnapshot>();
        foreach (var model in ModelsOf(found))
            models.Add(await GetAsync(model, cancellationToken));
        var id = DatasetVersionId.Parse(found[^1]["data/".Length..], CultureInfo.InvariantCulture);
        var rows = await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .GetVersionAsync(id.Version, cancellationToken)
            ?? throw new NotFoundException($"Dataset version {id} no longer exists.");
        return (models, rows);
    }

    private async Task<ModelVersionId?> ResolveAsync(
        string text,
        string otherwise,
        CancellationToken cancellationToken
    )
    {
        var parts = text.Split('@');
        return
            await grains
                .GetGrain<IModelGrain>(parts[0])
                .ResolveAsync(parts.Length > 1 ? parts[1] : otherwise, cancellationToken)
                is { } version
            ? new ModelVersionId(parts[0], version)
            : null;
    }

    private async Task<ModelVersionSnapshot> GetAsync(
        ModelVersionId model,
        CancellationToken cancellationToken
    ) =>
        await grains
            .GetGrain<IModelGrain>(model.Name)
            .GetVersionAsync(model.Version, cancellationToken)
        ?? throw new NotFoundException($"Model version {model} was not found.");

    private async Task<DatasetVersionId> FindDatasetAsync(
        string text,
        CancellationToken cancellationToken
    )
    {
        var reference = DatasetReference.Parse(text);
        return (
            await grains
                .GetGrain<IDatasetGrain>(reference.Name)
                .GetVersionAsync(reference.Version, cancellationToken)
            ?? throw new NotFoundException($"Dataset version {reference} was not found.")
        ).Id;
    }
}
