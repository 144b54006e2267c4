using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Pipelines;

/// <summary>Caches pipeline plans, and which versions are not pipelines. Versions are immutable, so entries need no revalidation. Thread-safe.</summary>
public sealed class PipelinePlans(IModelSource source) : IDatabaseCache
{
    private const int MaxCached = 16_384;
    private readonly ConcurrentDictionary<ModelVersionId, PipelineSteps?> _pipelines = new();

    /// <summary>Checks whether a version is already known not to be a pipeline.</summary>
    public bool IsPlainModel(ModelVersionId version) =>
        _pipelines.TryGetValue(version, out var known) && known is null;

    /// <summary>Gets a version's plan, or null if it is not a pipeline or does not exist.</summary>
    /// <exception cref="UnavailableException">No version of a referenced model fits any longer.</exception>
    public async ValueTask<PipelinePlan?> GetAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) => (await GetStepsAsync(version, cancellationToken))?.Plan;

    /// <summary>Says which of a pipeline's models it cannot follow, and why.</summary>
    public async Task<IReadOnlyList<string>> ListWarningsAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var (steps, problem) = await PrepareAsync(version, cancellationToken);
        if (steps is null)
            return problem is null ? [] : [problem];
        var choices = await steps.ListAsync(cancellationToken);
        return [.. choices.Select(each => PipelineSteps.Explain(each.Choice)).OfType<string>()];
    }

    /// <inheritdoc cref="GetAsync"/>
    internal async ValueTask<PipelineSteps?> GetStepsAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var (steps, problem) = await PrepareAsync(version, cancellationToken);
        return problem is null ? steps : throw new UnavailableException(problem);
    }

    /// <summary>Returns a pipeline's steps or the reason why it cannot run; neither for a version that is no pipeline.</summary>
    internal async ValueTask<(PipelineSteps? Steps, string? Problem)> PrepareAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        if (_pipelines.TryGetValue(version, out var known))
            return (known, null);
        if (await source.FindVersionAsync(version, cancellationToken) is not { } record)
            return default;

        var planned = record.Pipeline is null
            ? default
            : await PlanAsync(record, cancellationToken);
        if (_pipelines.Count >= MaxCached)
            _pipelines.Clear();
        if (planned.Problem is null)
            _pipelines[version] = planned.Steps;
        return planned;
    }

    // Every silo plans for the versions that the pipeline was saved with. If those were deleted, their successors take their place in turn.
    private async Task<(PipelineSteps? Steps, string? Problem)> PlanAsync(
        ModelVersionSnapshot record,
        CancellationToken cancellationToken
    )
    {
        if (PipelineDocument.TryParse(record.Pipeline!, out var document, out var errors))
        {
            var candidates = await ListVersionsAsync(document, record.CreatedAt, cancellationToken);
            var rounds = candidates.Values.Select(each => each.Count).Append(1).Max();
            for (var round = 0; round < rounds; round++)
            {
                var versions = await ReadAsync(candidates, round, cancellationToken);
                if (
                    !PipelinePlanner.TryPlan(
                        document,
                        SignaturesOf(document, versions),
                        out var plan,
                        out errors
                    )
                )
                    continue;
                if (
                    round == rounds - 1
                    || plan.Signature.ClassLabels.SequenceEqual(record.Signature.ClassLabels)
                )
                    return (
                        new(
                            plan.WithColumnsOf(record.Signature),
                            versions,
                            record.CreatedAt,
                            source
                        ),
                        null
                    );
            }
        }
        return (
            null,
            $"Pipeline {record.Id} is no longer compatible with its models: {Text(errors)} Save the pipeline again, or move each model's alias back to its earlier version."
        );
    }

    /// <summary>Gets the current signatures of a document's models. An entry is null if the model does not exist or is itself a pipeline.</summary>
    public async Task<IReadOnlyDictionary<ModelStepReference, ModelSignature?>> SignaturesAsync(
        PipelineDocument document,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        var current = await ListVersionsAsync(document, since: null, cancellationToken);
        return SignaturesOf(document, await ReadAsync(current, index: 0, cancellationToken));
    }

    /// <inheritdoc/>
    public void DropCached() => _pipelines.Clear();

    private static Dictionary<ModelStepReference, ModelSignature?> SignaturesOf(
        PipelineDocument document,
        Dictionary<ModelStepReference, ModelVersionSnapshot> versions
    ) =>
        document
            .Models.Distinct()
            .ToDictionary(step => step, step => versions.GetValueOrDefault(step)?.Signature);

    /// <summary>Lists the versions that each step's reference has led to, oldest first. Without a time, that is only the current one.</summary>
    private async Task<Dictionary<ModelStepReference, List<int>>> ListVersionsAsync(
        PipelineDocument document,
        DateTimeOffset? since,
        CancellationToken cancellationToken
    )
    {
        Dictionary<ModelStepReference, List<int>> versions = [];
        foreach (var step in document.Models)
        {
            if (
                await source.FindAsync(step.Model, cancellationToken) is not { } model
                || VersionReferences.FindServable(model, step.Reference) is not { } current
            )
                continue;

            var former = since is null
                ? []
                : await new FormerVersions(source, model).ListAsync(
                    step.Reference,
                    since.Value,
                    cancellationToken
                );
            versions[step] = [.. former.Prepend(current).Reverse()];
        }
        return versions;
    }

    private async Task<Dictionary<ModelStepReference, ModelVersionSnapshot>> ReadAsync(
        Dictionary<ModelStepReference, List<int>> candidates,
        int index,
        CancellationToken cancellationToken
    )
    {
        Dictionary<ModelStepReference, ModelVersionSnapshot> versions = [];
        foreach (var (step, numbers) in candidates)
        {
            var number = numbers[Math.Min(index, numbers.Count - 1)];
            var record = await source.FindVersionAsync(new(step.Model, number), cancellationToken);
            if (record?.Pipeline is not null)
                throw new InvalidInputException(
                    $"{step} is a pipeline, and pipelines cannot be nested. Copy its steps into the outer pipeline instead."
                );
            if (record is not null)
                versions[step] = record;
        }
        return versions;
    }

    /// <summary>The first error, and how many more there are.</summary>
    public static string Text(IReadOnlyList<DocumentError> errors)
    {
        ArgumentNullException.ThrowIfNull(errors);
        return errors.Count == 1 ? $"{errors[0]}" : $"{errors[0]} (and {errors.Count - 1} more.)";
    }
}
