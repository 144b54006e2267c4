using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Continuing;
using OrleansMl.Services.Features.Inputs;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Training;

/// <summary>Finds versions that a training can go on from, and how their networks were planned.</summary>
/// <param name="grains">The cluster.</param>
/// <param name="local">Model files on this machine.</param>
/// <param name="store">Takes the file of a version that has no plan in it.</param>
/// <param name="resolver">Knows the source dataset of a version.</param>
public sealed class TrainingStarts(
    IGrainFactory grains,
    ILocalArtifacts local,
    IArtifactStore store,
    DataResolver resolver
)
{
    /// <summary>The version that a name means now: <c>fashion@7</c>, <c>fashion@champion</c> or <c>fashion</c>.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="InvalidInputException">Nothing can go on from it.</exception>
    public async Task<(TrainingStart Start, ModelPlan Plan)> FindAsync(
        string name,
        CancellationToken cancellationToken
    )
    {
        var reference = ModelStepReference.Parse(name)!.Value;
        var grain = grains.GetGrain<IModelGrain>(reference.Model);
        var model =
            await grain.GetAsync(cancellationToken)
            ?? throw new NotFoundException(
                $"Model '{reference.Model}', named in start_from, was not found."
            );
        var id = ModelRoutes.Resolve(model, reference.Reference);
        var version =
            await grain.GetVersionAsync(id.Version, cancellationToken)
            ?? throw new NotFoundException($"Model version {id} was not found.");
        if (version.Weights is not { } weights)
            throw new InvalidInputException(
                version.Pipeline is null
                    ? $"{id} was imported and cannot be fine-tuned, because its network was built by another program. Specify a version trained in this cluster."
                    : $"{id} is a pipeline and has no weights. Specify one of its models."
            );
        if (IsEnsemble(version))
            throw new InvalidInputException(
                $"{id} is an ensemble of several models and cannot be fine-tuned. Start from a single model. To get a single model from a hyperparameter search, set 'ensemble: 1'."
            );

        using var lease = await local.AcquireAsync(version.Onnx, cancellationToken);
        var (plan, onnx) = (ReadPlan(lease.Path), version.Onnx);
        if (plan is null)
        {
            // Release 0.1.0 wrote none.
            plan =
                await PlanAgainAsync(version, cancellationToken)
                ?? throw new InvalidInputException(
                    $"The network architecture of {id} cannot be reconstructed, because the model's training dataset {version.Lineage.Dataset} no longer exists. Start from a later model version."
                );
            onnx = await StoreAsync(lease.Path, plan, cancellationToken);
        }
        return (
            new TrainingStart
            {
                Version = id,
                Onnx = onnx,
                Weights = weights,
                Dataset = (await resolver.GetRequirementAsync(version, cancellationToken)).Source,
                TrainedUntil = (
                    await TrainedPeriod.FindAsync(grains, version, cancellationToken)
                )?.Until,
                IsCrossValidated = await HasCrossValidatedWeightsAsync(version, cancellationToken),
            },
            plan
        );
    }

    /// <summary>How a version's network was planned; null for an ensemble, or when that is not known.</summary>
    public async Task<ModelPlan?> FindPlanAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(version);
        if (IsEnsemble(version))
            return null;

        using var lease = await local.AcquireAsync(version.Onnx, cancellationToken);
        return ReadPlan(lease.Path) ?? await PlanAgainAsync(version, cancellationToken);
    }

    private static bool IsEnsemble(ModelVersionSnapshot version) =>
        version.Lineage.Config is { } yaml
        && TrainingConfigParser.TryParse(yaml, out var config, out _)
        && config.Members.Count > 1;

    /// <summary>Returns whether the version, or an ancestor that it was warm-started from on the same dataset, was cross-validated.</summary>
    private async Task<bool> HasCrossValidatedWeightsAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        var dataset = version.Lineage.Dataset?.Name;
        HashSet<ModelVersionId> visited = [];
        while (!version.Evaluations.Any(e => e.Split == "cross_validation"))
        {
            if (version.Lineage.Parent is not { } id || !visited.Add(id))
                return false;

            var parent = await grains
                .GetGrain<IModelGrain>(id.Name)
                .GetVersionAsync(id.Version, cancellationToken);
            if (parent is null || parent.Lineage.Dataset?.Name != dataset)
                return false;

            version = parent;
        }

        return true;
    }

    private static ModelPlan? ReadPlan(string path)
    {
        using var onnx = File.OpenRead(path);
        return PlanFile.Find(onnx);
    }

    /// <summary>The plan follows from the configuration and dataset that the version was trained with; null when they are not there, or were written for another release.</summary>
    private async Task<ModelPlan?> PlanAgainAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        if (version.Lineage is not { Config: { } config, Dataset: { } dataset })
            return null;
        var manifest = await grains
            .GetGrain<IDatasetGrain>(dataset.Name)
            .GetVersionAsync(dataset.Version, cancellationToken);
        if (manifest is null)
            return null;
        try
        {
            return TrainingPlanner
                .Plan(config, manifest, dataDecides: version.Lineage.DataDecides)
                .Model;
        }
        catch (InvalidInputException)
        {
            return null;
        }
    }

    private async Task<ArtifactId> StoreAsync(
        string onnx,
        ModelPlan plan,
        CancellationToken cancellationToken
    )
    {
        var copy = Path.Combine(Path.GetTempPath(), $"oml-start-{Guid.NewGuid():N}.onnx");
        try
        {
            File.Copy(onnx, copy);
            // A copy of a read-only artifact is read-only too.
            File.SetAttributes(copy, FileAttributes.Normal);
            await using var stream = File.Open(copy, FileMode.Open);
            PlanFile.Add(stream, plan);
            stream.Position = 0;
            return (await store.PutAsync(stream, cancellationToken)).Id;
        }
        finally
        {
            File.Delete(copy);
        }
    }
}
