using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Events;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Search.ModelTypes;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Training.Privacy;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Training.Data;
using OrleansMl.Services.Work;
using static System.FormattableString;

namespace OrleansMl.Services.Training;

/// <summary>
/// Turns a YAML configuration into a queued training run: parses it, resolves the dataset version, plans the model against the
/// dataset's schema and submits the run. A configuration that cannot be planned is rejected before anything is queued.
/// </summary>
/// <param name="grains">The grain factory.</param>
/// <param name="derivations">Finds earlier runs with the same configuration and inputs.</param>
/// <param name="starts">Resolves the model version named in <c>start_from</c>.</param>
/// <param name="encoders">Resolves the pretrained encoders.</param>
/// <param name="time">The clock, used in generated run ids.</param>
/// <param name="resolver">Resolves the training data.</param>
/// <param name="projects">Determines which resources a run may use.</param>
/// <param name="storage">Enforces the storage quota.</param>
/// <param name="defaults">Completes the configuration before it is planned.</param>
/// <param name="views">Provides the feature view of a task that has its own.</param>
/// <param name="events">The event log for online training, or null if there is none.</param>
/// <param name="availability">Present in an application's silo, which may be built without the worker.</param>
public sealed class RunSubmission(
    IGrainFactory grains,
    Derivations derivations,
    TrainingStarts starts,
    TrainingEncoders encoders,
    TimeProvider time,
    DataResolver resolver,
    IProjects projects,
    ProjectStorage storage,
    SubmissionDefaults defaults,
    TaskViews views,
    IEventLog? events = null,
    ITrainingAvailability? availability = null
)
{
    /// <summary>Submits a run. Repeating the call with the same id and configuration returns the same run.</summary>
    /// <param name="runId">The run's id, or null to generate one from the configuration's name.</param>
    /// <param name="by">The submitter.</param>
    /// <param name="priority">The queue priority; higher values start first.</param>
    /// <param name="reuse">Whether to return an earlier run with the same configuration and inputs instead of training again.</param>
    /// <param name="requireModel">Throws if the caller may not access the named model.</param>
    /// <exception cref="InvalidInputException">The configuration is invalid or does not match its dataset. Each error includes its location.</exception>
    /// <exception cref="NotFoundException">The dataset was not found.</exception>
    /// <exception cref="ConflictException">The id belongs to another run.</exception>
    public Task<TrainingRunSnapshot> SubmitAsync(
        string yaml,
        string? runId,
        string by,
        int priority,
        bool reuse,
        Action<string> requireModel,
        CancellationToken cancellationToken
    ) =>
        SubmitAsync(
            yaml,
            runId,
            by,
            new RunSubmitOptions { Priority = priority, Reuse = reuse },
            requireModel,
            cancellationToken
        );

    /// <summary>Submits a run with options; otherwise the same as the other overload.</summary>
    public async Task<TrainingRunSnapshot> SubmitAsync(
        string yaml,
        string? runId,
        string by,
        RunSubmitOptions options,
        Action<string> requireModel,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        var config = Parse(yaml, requireModel);
        var id = runId ?? GenerateId(config);
        projects.RequireNoProjectName(id);
        projects.Require(id, config.GetUses());

        var grain = grains.GetGrain<ITrainingRunGrain>(id);

        // A retry keeps the dataset version that the first submission resolved, even if 'latest' has moved since.
        var existing = runId is null ? null : await grain.GetAsync(cancellationToken);
        if (
            existing is not null
            && (existing.Spec.SubmittedConfig ?? existing.Spec.Config) is var submitted
            && (
                submitted == yaml
                || submitted == FirstTraining.Of(config)
                || AutoModelType.CanResolveTo(config, submitted)
            )
        )
            return await grain.SubmitAsync(existing.Spec, cancellationToken);

        config = await ResolveStartAsync(config, requireModel, cancellationToken);
        var pinned = await views.PinAsync(
            config,
            by,
            valid => CreateSpecAsync(valid, cancellationToken),
            cancellationToken
        );
        config = Reparse(config, pinned, requireModel);
        var (spec, _, notes) = await CreateSpecAsync(config, cancellationToken);
        if (options.Sanity && spec is not { Topic: null, Privacy: null })
            throw new InvalidInputException(
                "The sanity check is not available for online or differentially private training. Submit the run without it."
            );

        // The new version must be served the features that it learns, from its first prediction on.
        await new ReplacedTables(grains, projects, time).PublishAsync(
            config.Model,
            config.Features.Count == 0
                ? []
                :
                [
                    .. spec.Data!.Inputs.Select(input => input.Feature?.View)
                        .OfType<string>()
                        .Distinct(),
                ],
            cancellationToken
        );
        var inputWarnings = await GetInputWarningsAsync(
            config,
            spec.Data?.Source ?? spec.Dataset,
            spec.Start,
            cancellationToken
        );

        // Online runs are never reused, because a topic supplies different events each time.
        if (
            options.Reuse
            && spec.Topic is null
            && await new ReusableRuns(grains, derivations).FindAsync(spec, cancellationToken)
                is { } earlier
        )
            return earlier with
            {
                Notes =
                [
                    .. earlier.Notes.Union(inputWarnings),
                    $"Reusing this earlier run, which trained {earlier.Version} with the same configuration and data.",
                ],
            };

        await storage.RequireFreeSpaceAsync(config.Model, cancellationToken);
        var warnings = await GetCapacityWarningsAsync(cancellationToken);
        spec = spec with
        {
            SubmittedBy = by,
            SubmittedConfig =
                config
                    is { Refit: true }
                        or { Rows: TrainingRowScope.New }
                        or { Task.Views: not null }
                && config.Source != yaml
                    ? yaml
                    : null,
            Priority = options.Priority,
            ChecksSanity = options.Sanity,
        };
        var run = await AwaitedWork.StartAsync(
            token => grain.SubmitAsync(spec, token),
            cancellationToken
        );
        // A run only stores its notes after training, but the submitter needs them now.
        return run.Notes.Count == 0
            ? run with
            {
                Notes = [.. inputWarnings, .. notes, .. warnings],
            }
            : run;
    }

    private async Task<IReadOnlyList<string>> GetInputWarningsAsync(
        TrainingConfig config,
        DatasetVersionId source,
        TrainingStart? start,
        CancellationToken cancellationToken
    )
    {
        string?[] warnings =
        [
            await BlockedRows.FindWarningAsync(grains, source, cancellationToken),
            await RolledBackStart.FindWarningAsync(
                grains,
                config,
                start?.Version,
                cancellationToken
            ),
        ];
        return [.. warnings.OfType<string>()];
    }

    /// <summary>Lists the resources that a configuration uses. It is parsed when they are enumerated.</summary>
    /// <exception cref="InvalidInputException">The configuration is invalid.</exception>
    public static IEnumerable<ResourceUse> GetUses(string yaml)
    {
        foreach (var use in Parse(yaml).GetUses())
            yield return use;
    }

    /// <summary>Throws if a submission would reject the configuration now. Submits nothing.</summary>
    /// <inheritdoc cref="SubmitAsync(string, string?, string, int, bool, Action{string}, CancellationToken)"/>
    public Task RequirePlannableAsync(
        string yaml,
        Action<string> requireModel,
        CancellationToken cancellationToken
    ) => ResolveAndPlanAsync(Parse(yaml, requireModel), requireModel, cancellationToken);

    /// <summary>Returns a warning if no silo has a training slot, since the run would then stay queued.</summary>
    private async Task<IReadOnlyList<string>> GetCapacityWarningsAsync(
        CancellationToken cancellationToken
    )
    {
        var pool = await grains
            .GetGrain<ITrainingPoolGrain>(ITrainingPoolGrain.Key)
            .GetAsync(cancellationToken);
        if (pool.Slots.Count > 0)
            return [];

        availability?.Require();
        return
        [
            "No silo in the cluster can train at the moment, so the run is queued. After a failover, that lasts a few seconds. If the run stays queued, install the package orleansml-training on a silo that should train.",
        ];
    }

    /// <summary>Describes what a submission would do, without submitting it.</summary>
    /// <inheritdoc cref="SubmitAsync(string, string?, string, int, bool, Action{string}, CancellationToken)"/>
    public async Task<RunCheck> CheckAsync(
        string yaml,
        Action<string> requireModel,
        CancellationToken cancellationToken
    )
    {
        var config = await ResolveStartAsync(
            Parse(yaml, requireModel),
            requireModel,
            cancellationToken
        );
        config = await defaults.ApplyAsync(config, cancellationToken);
        var (data, plan, start, _) = await PlanAsync(config, cancellationToken);
        if (data.Rows.Policy is not null)
        {
            var dataset = await grains
                .GetGrain<IDatasetGrain>(data.Source.Name)
                .GetAsync(cancellationToken);
            PrivacyLedger.RequireBudget(
                data.Source.Name,
                dataset!.Privacy!,
                config.Privacy!.Epsilon,
                config.Privacy.Delta
            );
        }

        var check = TrainingCheck.Of(config, data.AsSource(), plan);
        var callerNotes = await GetCallerNotesAsync(config.Model, plan, cancellationToken);
        var inputWarnings = await GetInputWarningsAsync(
            config,
            data.Source,
            start,
            cancellationToken
        );
        return check with { Notes = [.. inputWarnings, .. check.Notes, .. callerNotes] };
    }

    private async Task ResolveAndPlanAsync(
        TrainingConfig config,
        Action<string> requireModel,
        CancellationToken cancellationToken
    ) =>
        await CreateSpecAsync(
            await ResolveStartAsync(config, requireModel, cancellationToken),
            cancellationToken
        );

    private async Task<TrainingConfig> ResolveStartAsync(
        TrainingConfig config,
        Action<string> requireModel,
        CancellationToken cancellationToken
    )
    {
        var yaml = await new StartConfigs(grains, starts).ResolveAsync(config, cancellationToken);
        config = Reparse(config, yaml, requireModel);
        return Reparse(config, await views.PreviewAsync(config, cancellationToken), requireModel);
    }

    private TrainingConfig Reparse(
        TrainingConfig config,
        string yaml,
        Action<string> requireModel
    ) => yaml == config.Source ? config : Parse(yaml, requireModel);

    /// <exception cref="InvalidInputException">The configuration is invalid.</exception>
    internal static TrainingConfig Parse(string yaml) =>
        TrainingConfigParser.TryParse(yaml, out var config, out var errors)
            ? config
            : throw InvalidConfiguration(errors);

    private TrainingConfig Parse(string yaml, Action<string> requireModel)
    {
        var config = Parse(yaml);
        projects.Require(config.Model, config.GetUses());
        requireModel(config.Model);
        if (config.StartFrom is { } start)
            requireModel(start.Model.Split('@')[0]);
        foreach (var encoder in config.EncoderReferences)
            requireModel(encoder.Split('@')[0]);
        return config;
    }

    internal async Task<(
        TrainingRunSpec Spec,
        TrainingPlan Plan,
        IReadOnlyList<string> Notes
    )> CreateSpecAsync(TrainingConfig config, CancellationToken cancellationToken)
    {
        config = await defaults.ApplyAsync(config, cancellationToken);
        var (data, plan, start, pinned) = await PlanAsync(config, cancellationToken);
        var (accelerator, notes) = await RunAccelerators.ChooseAsync(
            config,
            plan,
            encoders,
            pinned,
            cancellationToken
        );
        var signature = PlanSignature.Of(plan.Model);
        var spec = config.ToSpec(data.Rows.Id);
        return (
            spec with
            {
                OpenRows = plan.LearnsOpenRows ? spec.OpenRows : null,
                Accelerator = accelerator,
                Data = CallerHints.AddTo(
                    data.RequirementOf(signature),
                    signature,
                    data.Rows,
                    config.Outputs is [{ Type: FeatureType.Number } output] ? output.Column : null,
                    choseInputs: config.InputsExcept is not null,
                    isPrivate: plan.Privacy is not null
                ),
                Start = start,
                Seen = TrainedRows.Of(plan, data.AsSource(), start?.Seen),
                Encoders = pinned.Length == 0 ? null : pinned,
                Privacy = plan.Privacy?.Guarantee,
                DatasetPolicy = data.Rows.Policy,
            },
            plan,
            [.. plan.Notes, .. UndeclaredCategories.Notes(config, data.Rows), .. notes]
        );
    }

    private async Task<(
        TrainingData Data,
        TrainingPlan Plan,
        TrainingStart? Start,
        PinnedEncoder[] Encoders
    )> PlanAsync(TrainingConfig config, CancellationToken cancellationToken)
    {
        var data = await resolver.ResolveTrainingAsync(config, cancellationToken);
        // Called only to validate: it throws if the topic or the position does not exist.
        if (config.Online is { } online && events is not null)
            await events.ResolveAsync(online.Topic, online.From, cancellationToken);

        var pinned = await encoders.PinWithInheritedAsync(config, cancellationToken);
        var (start, planned) = await encoders.UseAsync(pinned, PlanWithAsync, cancellationToken);
        planned = await OpenDatasets.CheckAsync(grains, config, planned, data, cancellationToken);
        var used = config.EncoderReferences.Concat(
            planned.Model.Inputs.Select(input => input.FindEncoder()?.Version)
        );
        return (data, planned, start, [.. pinned.IntersectBy(used, encoder => encoder.Reference)]);

        async Task<(TrainingStart?, TrainingPlan)> PlanWithAsync(IReadOnlyList<EncoderFile> files)
        {
            // Planning a private run calibrates its noise, which takes too long for the thread pool.
            if (config.StartFrom is not { } version)
                return (
                    null,
                    await DedicatedThread.RunAsync(() => Plan(from: null, files), cancellationToken)
                );

            return await starts.FindAsync(
                version.Model,
                isForNewRows: config.Rows is TrainingRowScope.New,
                from => Plan(from, files),
                cancellationToken
            );
        }

        TrainingPlan Plan(ModelStart? from, IReadOnlyList<EncoderFile> files) =>
            TrainingPlanner.TryPlan(
                config with
                {
                    Encoders = files,
                },
                data.AsSource(),
                out var plan,
                out var errors,
                start: from
            )
                ? plan!
                : throw InvalidConfiguration(errors);
    }

    /// <summary>Describes how the new version would affect existing callers of the model.</summary>
    private async Task<IReadOnlyList<string>> GetCallerNotesAsync(
        string name,
        TrainingPlan plan,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelGrain>(name);
        if (await grain.GetAsync(cancellationToken) is not { } model)
            return [];

        Dictionary<int, ModelSignature> signatures = [];
        foreach (
            var version in ModelSuccession.GetAffectedVersions(model, PromotionPolicy.ChampionAlias)
        )
        {
            if (await grain.GetVersionAsync(version, cancellationToken) is not { } record)
                return [];
            signatures[version] = record.Signature;
        }

        return ModelSuccession
            .Decide(
                model,
                follows: false,
                PlanSignature.Of(plan.Model),
                promotion: null,
                signatures
            )
            .Notes;
    }

    private string GenerateId(TrainingConfig config)
    {
        var suffix = Invariant(
            $"-{time.GetUtcNow():yyyyMMdd-HHmmss}-{Guid.NewGuid().ToString("N")[..6]}"
        );
        var prefix = new string([
            .. config
                .Name.ToLowerInvariant()
                .Select(c =>
                    char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '.' or '_' ? c : '-'
                )
                .SkipWhile(c => !char.IsAsciiLetterOrDigit(c)),
        ]);

        // A display name such as 'shop.test' must not move the run into that project.
        var project = projects.OwnerOf(config.Model);
        if (
            projects.OwnerOf($"{prefix}{suffix}") is not ProjectSnapshot.DefaultName and var other
            && other != project
        )
            prefix = prefix.Replace('.', '-');

        prefix = projects.Qualify(project, prefix.Length > 0 ? prefix : "run");
        return prefix[..Math.Min(prefix.Length, ResourceName.MaxLength - suffix.Length)] + suffix;
    }

    private static InvalidInputException InvalidConfiguration(
        IReadOnlyList<DocumentError> errors
    ) => DocumentError.ToException("training configuration", errors);
}
