using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Pipelines;

/// <summary>Caches pipeline plans, and which versions are not pipelines. Versions are immutable, so entries need no revalidation. Thread-safe.</summary>
public sealed class PipelinePlans(IModelSource source) : IDatabaseCache
{
    private const int MaxCached = 16_384;
    private readonly ConcurrentDictionary<ModelVersionId, PipelinePlan?> _plans = new();

    /// <summary>Looks up a version in the cache. A null plan means that it is not a pipeline.</summary>
    public bool TryGet(ModelVersionId version, out PipelinePlan? plan) =>
        _plans.TryGetValue(version, out plan);

    /// <summary>Gets a version's plan, or null if it is not a pipeline or does not exist.</summary>
    /// <exception cref="UnavailableException">A referenced model was deleted or is no longer compatible.</exception>
    public async ValueTask<PipelinePlan?> GetAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        if (_plans.TryGetValue(version, out var known))
            return known;
        if (await source.FindVersionAsync(version, cancellationToken) is not { } record)
            return null;
        PipelinePlan? plan = null;
        if (record.Pipeline is { } text)
        {
            if (
                !PipelineDocument.TryParse(text, out var document, out var errors)
                || !PipelinePlanner.TryPlan(
                    document,
                    await SignaturesAsync(document, cancellationToken),
                    out plan,
                    out errors
                )
            )
                throw new UnavailableException(
                    $"Pipeline {version} is no longer compatible with its models: {Text(errors)} Save the pipeline again, or move each model's alias back to its earlier version."
                );
            plan = plan.WithColumnsOf(record.Signature);
        }
        if (_plans.Count >= MaxCached)
            _plans.Clear();
        return _plans[version] = plan;
    }

    /// <summary>Gets the current signatures of a document's models. An entry is null if the model does not exist or is itself a pipeline.</summary>
    public async Task<IReadOnlyDictionary<ModelStepReference, ModelSignature?>> SignaturesAsync(
        PipelineDocument document,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        var signatures = new Dictionary<ModelStepReference, ModelSignature?>();
        foreach (var model in document.Models)
            signatures[model] = await FindAsync(model, cancellationToken);
        return signatures;
    }

    /// <inheritdoc/>
    public void DropCached() => _plans.Clear();

    private async Task<ModelSignature?> FindAsync(
        ModelStepReference model,
        CancellationToken cancellationToken
    )
    {
        if (await source.FindAsync(model.Model, cancellationToken) is not { } snapshot)
            return null;
        try
        {
            var version = ModelRoutes.Resolve(snapshot, model.Reference);
            var record = await source.FindVersionAsync(version, cancellationToken);
            if (record?.Pipeline is not null)
                throw new InvalidInputException(
                    $"{model} is a pipeline, and pipelines cannot be nested. Copy its steps into the outer pipeline instead."
                );
            return record?.Signature;
        }
        catch (NotFoundException)
        {
            return null;
        }
    }

    /// <summary>The first error, and how many more there are.</summary>
    public static string Text(IReadOnlyList<DocumentError> errors)
    {
        ArgumentNullException.ThrowIfNull(errors);
        return errors.Count == 1 ? $"{errors[0]}" : $"{errors[0]} (and {errors.Count - 1} more.)";
    }
}
