using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Explanations.Trees;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Services.Serving.Explanations;

/// <summary>Loads versions' trees for explanations. Thread-safe.</summary>
public sealed class TreeExplainer(IModelSource source, ILocalArtifacts artifacts) : IDatabaseCache
{
    private const int MaxCached = 16;
    private readonly ConcurrentDictionary<ModelVersionId, ExplainedTrees> _known = new();

    /// <exception cref="InvalidInputException">The version has no trees, or mixes model kinds.</exception>
    public async ValueTask<ExplainedTrees> GetAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        if (_known.TryGetValue(version, out var known))
            return known;
        if (
            await source.FindVersionAsync(version, cancellationToken)
                is not { Weights: { } weights } record
            || await ReadPlanAsync(record, cancellationToken) is not { Trees: not null } plan
            || plan.Heads[0].Task?.IsBoostedTrees() is false
        )
            throw new InvalidInputException(
                $"model {version}: exact Shapley values are only available for a single boosted tree model that was trained on the cluster; use the method 'shapley-sampling'. A search may combine several tree models into an ensemble; to get a single model, set 'ensemble: 1' in the search document."
            );
        using var lease = await artifacts.AcquireAsync(weights, cancellationToken);
        var file = SafetensorsFile.Read(lease.Path);
        if (_known.Count >= MaxCached)
            _known.Clear();
        var explained = new ExplainedTrees(
            plan,
            plan.Heads.ToDictionary(
                head => head.Name,
                head => HeadTrees.Read(file.Get, ParameterNames.Head(head.Name))
            )
        );
        _known[version] = explained;
        return explained;
    }

    /// <inheritdoc/>
    public void DropCached() => _known.Clear();

    private async Task<ModelPlan?> ReadPlanAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        using var lease = await artifacts.AcquireAsync(version.Onnx, cancellationToken);
        await using var onnx = File.OpenRead(lease.Path);
        return PlanFile.Find(onnx);
    }
}
