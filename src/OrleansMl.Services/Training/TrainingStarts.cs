using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Bundles;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Services.Training;

/// <summary>Resolves versions for warm starts, together with their network plans.</summary>
/// <param name="local">Model files on this machine.</param>
/// <param name="store">Stores the rewritten file of a version that has no embedded plan.</param>
public sealed class TrainingStarts(
    IGrainFactory grains,
    ILocalArtifacts local,
    IArtifactStore store
)
{
    /// <summary>Resolves a reference such as <c>fashion@7</c>, <c>fashion@champion</c> or <c>fashion</c>.</summary>
    /// <param name="name">The reference.</param>
    /// <param name="plan">Plans with the version. Its graph reads from the version's file, which is available only during this call.</param>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="InvalidInputException">The version cannot be used for a warm start.</exception>
    public Task<(TrainingStart Start, T Planned)> FindAsync<T>(
        string name,
        Func<ModelStart, T> plan,
        CancellationToken cancellationToken
    ) => FindAsync(name, isForNewRows: false, plan, cancellationToken);

    /// <summary>Resolves a reference. Only a run on new rows can start from an ensemble, or needs carried statistics.</summary>
    internal async Task<(TrainingStart Start, T Planned)> FindAsync<T>(
        string name,
        bool isForNewRows,
        Func<ModelStart, T> plan,
        CancellationToken cancellationToken
    )
    {
        var (start, stored) = await LocateAsync(name, isForNewRows, cancellationToken);

        // Analyzing a large graph or calibrating noise takes too long for the thread pool.
        if (start.GraphSignature is not { } signature)
            return (
                start,
                await DedicatedThread.RunAsync(
                    () => Plan(ModelStart.Of($"{start.Version}", stored, start.Dataset)),
                    cancellationToken
                )
            );

        using var lease = await local.AcquireAsync(start.Onnx, cancellationToken);
        var planned = await DedicatedThread.RunAsync(
            () =>
                Plan(
                    GraphStart.Read(
                        $"{start.Version}",
                        () => File.OpenRead(lease.Path),
                        signature,
                        start.Dataset
                    )
                ),
            cancellationToken
        );
        return (start, planned);

        T Plan(ModelStart described) =>
            plan(described with { Seen = start.Seen, IsCrossValidated = start.IsCrossValidated });
    }

    /// <summary>Finds the version that a name means now, without planning.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="InvalidInputException">Nothing can start from it.</exception>
    public async Task<TrainingStart> FindAsync(string name, CancellationToken cancellationToken) =>
        (await LocateAsync(name, isForNewRows: false, cancellationToken)).Start;

    private async Task<(TrainingStart Start, IReadOnlyList<ModelPlan> Stored)> LocateAsync(
        string name,
        bool isForNewRows,
        CancellationToken cancellationToken
    )
    {
        var reference = ModelStepReference.Parse(name)!.Value;
        var grain = grains.GetGrain<IModelGrain>(reference.Model);
        var model = await grain.GetAsync(cancellationToken)
            ?? throw new NotFoundException(
                $"Model '{reference.Model}', named in start_from, was not found."
            );
        var id = VersionReferences.Resolve(model, reference.Reference);
        var version = await grain.GetVersionAsync(id.Version, cancellationToken)
            ?? throw new NotFoundException($"Model version {id} was not found.");

        // Retraining from the champion must keep working after its INT8 version was promoted.
        if (version.Lineage.QuantizedFrom is { } original)
        {
            var source =
                original.Name == id.Name
                || (
                    version.Lineage.Bundle is not null
                    && original.Name == $"{id.Name}-{BundleEntry.OriginalSuffix}"
                )
                    ? await grains
                        .GetGrain<IModelGrain>(original.Name)
                        .GetVersionAsync(original.Version, cancellationToken)
                    : null;
            version = source
                ?? throw new InvalidInputException(
                    $"{id} is quantized and cannot be trained, and its original, {original}, is not a version of this model. Start from a version that is not quantized."
                );
            id = original;
        }

        if (version.Pipeline is not null)
            throw new InvalidInputException(
                $"{id} is a pipeline and has no weights. Specify one of its models."
            );
        if (
            TrainedVersion.Of(version).IsEnsemble
            && !(isForNewRows && await HasMemberPlansAsync(version, cancellationToken))
        )
            throw new InvalidInputException(
                $"{id} is an ensemble of several models and cannot be fine-tuned. Update it with 'rows: new' and without model_type, or start from a single model. To get a single model from a hyperparameter search, set 'ensemble: 1'."
            );

        using var lease = await local.AcquireAsync(version.Onnx, cancellationToken);
        var stored = version.Weights is null ? [] : ReadPlans(lease.Path);
        var isGraph = version.Weights is null || stored is [{ Graph: not null }];
        var onnx = version.Onnx;
        if (!isGraph && stored.Count == 0)
        {
            var planned = await PlanAgainAsync(version, cancellationToken)
                ?? throw new InvalidInputException(
                    $"The network architecture of {id} cannot be reconstructed, because the model's training dataset {version.Lineage.Dataset} no longer exists. Start from a later model version."
                );
            stored = [planned];
            onnx = await StoreAsync(lease.Path, planned, cancellationToken);
        }

        var seen = await VersionRows.FindSeenAsync(grains, version, cancellationToken);
        var start = new TrainingStart
        {
            Version = id,
            Onnx = onnx,
            Weights = version.Weights ?? onnx,
            GraphSignature = isGraph ? version.Signature : null,
            Dataset = (await grains.GetRequirementAsync(version, cancellationToken)).Source,
            Seen = seen,
            Carried = isForNewRows ? version.Judged?.Predictions : null,
            TrainedUntil = seen?.Until,
            IsCrossValidated = seen is { HoldsOutValidation: false },
        };
        return (start, stored);
    }

    /// <summary>How a version's network was planned; null for an ensemble, or when that is not known.</summary>
    public async Task<ModelPlan?> FindPlanAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(version);
        if (TrainedVersion.Of(version).IsEnsemble)
            return null;

        using var lease = await local.AcquireAsync(version.Onnx, cancellationToken);
        return ReadPlans(lease.Path) is [var plan]
            ? plan
            : await PlanAgainAsync(version, cancellationToken);
    }

    /// <summary>Returns whether an ensemble's file describes its members.</summary>
    internal async Task<bool> HasMemberPlansAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        using var lease = await local.AcquireAsync(version.Onnx, cancellationToken);
        return ReadPlans(lease.Path).Count > 0;
    }

    private static IReadOnlyList<ModelPlan> ReadPlans(string path)
    {
        using var onnx = File.OpenRead(path);
        return PlanFile.FindAll(onnx);
    }

    /// <summary>Rebuilds the plan from the version's training configuration and dataset. Returns null if they are missing or do not fit each other.</summary>
    private async Task<ModelPlan?> PlanAgainAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        if (
            version.Lineage.Dataset is not { } dataset
            || TrainedVersion.Of(version).Config is not { } config
        )
            return null;
        var manifest = await grains
            .GetGrain<IDatasetGrain>(dataset.Name)
            .GetVersionAsync(dataset.Version, cancellationToken);
        if (manifest is null)
            return null;
        try
        {
            return UnplannedVersions.Plan(config, manifest);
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
