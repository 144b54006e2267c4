using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Training;

namespace OrleansMl.Federated.Submission;

/// <summary>Parses, resolves and submits federated job definitions for all callers.</summary>
/// <param name="runs">Validates the run that produces the initial weights.</param>
/// <param name="projects">Determines which resources a job may use.</param>
/// <param name="storage">Enforces the storage quota.</param>
/// <param name="strategies">Validates a host's strategy.</param>
/// <param name="startCheck">Checks the model; without it, an unsuitable model fails when the job is prepared.</param>
/// <param name="upgrade">Reports whether silos of the previous release may still run jobs.</param>
public sealed class FederatedSubmission(
    IGrainFactory grains,
    RunSubmission runs,
    IProjects projects,
    ProjectStorage storage,
    IStartCheck? startCheck = null,
    CustomStrategies? strategies = null,
    IClusterUpgrade? upgrade = null
)
{
    /// <summary>Submits a job. Idempotent for the same name and definition, even if its aliases have moved.</summary>
    /// <param name="text">The definition, YAML or JSON.</param>
    /// <param name="require">Throws if the caller may not access a model.</param>
    /// <param name="by">The caller's identity.</param>
    /// <param name="name">The required job name, or null for any.</param>
    /// <param name="isSimulated">Whether the job is for simulated devices, which need no masks.</param>
    public async Task<FederatedJobSnapshot> SubmitAsync(
        string text,
        Action<string> require,
        string by,
        CancellationToken cancellationToken,
        string? name = null,
        bool isSimulated = false
    )
    {
        var document = Read(text);
        if (name is not null && document.Name != name)
            throw new InvalidInputException(
                $"name: the request names the job '{name}', but the job definition names it '{document.Name}'. Use the same name in both."
            );
        var grain = grains.GetGrain<IFederatedJobGrain>(document.Name);
        var known = await grain.GetAsync(cancellationToken);
        if (known is not null)
            require(known.Spec.Model.RegisterAs);
        else
            await storage.RequireFreeSpaceAsync(document.Name, cancellationToken);
        if (!isSimulated && known is not null && SimulatedDevices.AreRequiredBy(known.Spec.Cohort))
            throw new ConflictException(
                $"Federated job '{document.Name}' already exists as a simulation, in which real devices cannot take part. Choose another name."
            );
        return await grain.SubmitAsync(
            known?.Spec.Config == text
                ? known.Spec
                : await ResolveAsync(
                    document,
                    known?.Spec,
                    isSimulated,
                    require,
                    by,
                    cancellationToken
                ),
            cancellationToken
        );
    }

    /// <summary>Resolves a definition and its versions into a spec, without side effects.</summary>
    /// <param name="text">The definition.</param>
    /// <param name="known">The spec of the job being updated, or null.</param>
    /// <param name="require">Throws if the caller may not access a model.</param>
    /// <param name="by">The caller's identity.</param>
    /// <param name="isSimulated">Whether the job is for simulated devices.</param>
    public Task<FederatedSpec> PlanAsync(
        string text,
        FederatedSpec? known,
        Action<string> require,
        string by,
        CancellationToken cancellationToken,
        bool isSimulated = false
    ) => ResolveAsync(Read(text), known, isSimulated, require, by, cancellationToken);

    /// <summary>Parses a definition.</summary>
    /// <exception cref="InvalidInputException">The definition is invalid.</exception>
    public static FederatedDocument Read(string text) =>
        FederatedDocument.TryParse(text, out var document, out var errors)
            ? document
            : throw DocumentError.ToException("federated job", errors);

    private async Task<FederatedSpec> ResolveAsync(
        FederatedDocument document,
        FederatedSpec? known,
        bool isSimulated,
        Action<string> require,
        string by,
        CancellationToken cancellationToken
    )
    {
        projects.Require(document.Name, document.GetUses());

        // Unchanged references keep their original versions, even if an alias has moved.
        var before = known is null ? null : Read(known.Config);
        var start =
            before is not null && before.Start == document.Start
                ? known!.Model.Start
                : await FindVersionAsync(document.Start, "model.start", require, cancellationToken);
        var compared =
            before is not null && before.CompareWith == document.CompareWith
                ? known!.Evaluation?.CompareWith
                : await FindComparedAsync(document, require, cancellationToken);
        if (document.Config is { } config && config != known?.Model.Config)
        {
            // A configuration cannot be planned before the statistics have created its dataset.
            if (document.CreatesDataset)
                require(StoredConfigs.Get(config).Model);
            else
                await RequireTrainableAsync(document, config, require, cancellationToken);
        }
        var dataset =
            before is not null && before.Dataset == document.Dataset
                ? known!.Evaluation?.Dataset
                : await DatasetAsync(document.Dataset, cancellationToken);
        var spec = document.Resolve(start, dataset, by, compared);

        if (spec.Model is { Start: null, Features: not null } && known is null)
            await RequireNoComparisonAsync(spec, cancellationToken);

        spec =
            known is null
            && startCheck is not null
            && DefaultStrategies.ProposeNewton(document, spec) is { } newton
            && await startCheck.CanUseNewtonAsync(newton, cancellationToken)
                ? newton
                : DefaultStrategies.Apply(document, spec, known);
        spec = SecureDefaults.Apply(document, spec, known, isSimulated);
        var isUpgradeOpen = upgrade is not null && await upgrade.IsOpenAsync(cancellationToken);
        spec = ContinuedJobs.Apply(spec, known, isUpgradeOpen);
        if (isUpgradeOpen)
            spec = spec with { Stop = ForPreviousRelease(spec) };
        if (strategies is not null)
            spec = spec with { Strategy = strategies.Resolve(spec.Strategy) };
        foreach (var model in ClusterNames.Of(spec.Model))
            require(model);

        if (known is null && startCheck is not null)
            await startCheck.CheckAsync(spec, cancellationToken);
        if (startCheck is not null)
            await startCheck.CheckConditionsAsync(spec, cancellationToken);
        return spec;
    }

    /// <summary>Rejects a job from features that needs the devices' scores of an existing version.</summary>
    private async Task RequireNoComparisonAsync(
        FederatedSpec spec,
        CancellationToken cancellationToken
    )
    {
        var compared = spec.Evaluation?.CompareWith;
        var key = compared is null ? "promotion.when" : "evaluation.compare_with";
        var name = spec.Model.RegisterAs;
        if (
            compared is null
            && spec.Evaluation is { OnDevices: true }
            && ComparedAlias.TestsChampion(spec)
        )
            compared =
                await grains.GetGrain<IModelGrain>(name).GetAsync(cancellationToken) is { } model
                && model.Aliases.TryGetValue(PromotionPolicy.ChampionAlias, out var champion)
                    ? new(name, champion)
                    : null;

        if (compared is not null)
            throw new InvalidInputException(
                $"{key}: a job that starts from its features gets its own scaling, so devices cannot score {compared} with its graph. Add 'model.start: {compared}'; the job can keep its features, also new ones."
            );
    }

    /// <summary>The previous release lacks the key <c>fail_without_devices</c>, and infers it from the limit.</summary>
    private static StoppingSpec ForPreviousRelease(FederatedSpec spec) =>
        spec.Config.Contains("fail_without_devices", StringComparison.Ordinal)
            ? throw new ConflictException(
                "stop.fail_without_devices: silos of the previous release cannot read this key. Upgrade every silo, and then run 'oml upgrade finish'."
            )
            : spec.Stop with
            {
                FailWithoutDevices = spec.Stop.FailedRounds != StoppingSpec.DefaultFailedRounds,
            };

    /// <summary>Returns null for an alias that does not exist yet, if the job's own promotions will create it.</summary>
    private async Task<ModelVersionId?> FindComparedAsync(
        FederatedDocument document,
        Action<string> require,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await FindVersionAsync(
                document.CompareWith,
                "evaluation.compare_with",
                require,
                cancellationToken
            );
        }
        catch (NotFoundException) when (ComparedAlias.IsPromotedBy(document))
        {
            return null;
        }
    }

    private async Task<ModelVersionId?> FindVersionAsync(
        ModelStepReference? reference,
        string key,
        Action<string> require,
        CancellationToken cancellationToken
    )
    {
        if (reference is not { } start)
            return null;
        require(start.Model);
        var model = await grains.GetGrain<IModelGrain>(start.Model).GetAsync(cancellationToken)
            ?? throw new NotFoundException(
                $"Model '{start.Model}', named in {key}, was not found."
            );
        return VersionReferences.Resolve(model, start.Reference);
    }

    /// <summary>Validates the initial training run at job submission. Its errors are reported at the key that contains it.</summary>
    private async Task RequireTrainableAsync(
        FederatedDocument document,
        string config,
        Action<string> require,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await runs.RequirePlannableAsync(config, require, cancellationToken);
        }
        catch (InvalidInputException rejection) when (rejection.Details is { } details)
        {
            var (line, column) = document.ConfigPlace;
            throw DocumentError.ToException(
                "federated job",
                [
                    .. details.Select(error => new DocumentError(
                        line,
                        column,
                        "model.config",
                        $"line {error.Line}, column {error.Column} of the configuration: {error.Message}"
                    )),
                ]
            );
        }
    }

    private async Task<DatasetVersionId?> DatasetAsync(
        DatasetReference? dataset,
        CancellationToken cancellationToken
    )
    {
        if (dataset is not { } reference)
            return null;
        var found = await grains
            .GetGrain<IDatasetGrain>(reference.Name)
            .GetVersionAsync(reference.Version, cancellationToken)
            ?? throw new NotFoundException(
                $"Dataset {reference}, named in evaluation.dataset, was not found. Import it first."
            );
        return found.Id;
    }
}
