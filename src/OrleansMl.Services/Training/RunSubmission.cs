using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Events;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Continuing;
using OrleansMl.Services.Features.Inputs;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Training;

/// <summary>
/// From YAML to an accepted run, whoever submits it: read, find the exact dataset version, plan against its schema, submit. Nothing is
/// accepted that can't be planned.
/// </summary>
/// <param name="grains">The cluster.</param>
/// <param name="derivations">What was trained before.</param>
/// <param name="starts">Versions that trainings go on from.</param>
/// <param name="upgrade">What the last release can't read waits for its end.</param>
/// <param name="time">For the ids of runs that were given none.</param>
/// <param name="resolver">Finds the rows to train on.</param>
/// <param name="events">Topics that trainings learn from; null: there are none.</param>
public sealed class RunSubmission(
    IGrainFactory grains,
    Derivations derivations,
    TrainingStarts starts,
    IClusterUpgrade upgrade,
    TimeProvider time,
    DataResolver resolver,
    IEventLog? events = null
)
{
    /// <summary>Submits a run; the same id and configuration again are the same run.</summary>
    /// <param name="yaml">The configuration.</param>
    /// <param name="runId">The run's id; null: one is made of its name.</param>
    /// <param name="by">Who asks.</param>
    /// <param name="priority">The higher, the sooner.</param>
    /// <param name="reuse">Whether a run that trained the same before is the answer, in place of another one.</param>
    /// <param name="requireModel">Throws where the caller may not touch a model.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="InvalidInputException">The configuration is wrong or doesn't fit its dataset; every error has its place.</exception>
    /// <exception cref="NotFoundException">Its dataset isn't there.</exception>
    /// <exception cref="ConflictException">The id is another run's, or the configuration needs the end of an upgrade.</exception>
    public async Task<TrainingRunSnapshot> SubmitAsync(
        string yaml,
        string? runId,
        string by,
        int priority,
        bool reuse,
        Action<string> requireModel,
        CancellationToken cancellationToken
    )
    {
        var config = Read(yaml, requireModel);
        var grain = grains.GetGrain<ITrainingRunGrain>(runId ?? MakeId(config.Name));
        // A repeated submission means the version that the first one found, whatever 'latest' has become since.
        var known = runId is null ? null : await grain.GetAsync(cancellationToken);
        if (
            known is not null
            && (known.Spec.Config == yaml || known.Spec.Config == FirstTraining.Of(config))
        )
            return await grain.SubmitAsync(known.Spec, cancellationToken);
        config = await BeginAsync(config, requireModel, cancellationToken);
        var (spec, notes) = await PlanAsync(config, cancellationToken);
        // A topic has other events each time.
        if (reuse && spec.Topic is null && await FindAsync(spec, cancellationToken) is { } before)
            return before with
            {
                Notes =
                [
                    .. before.Notes,
                    $"Reusing this earlier run, which trained {before.Version} with the same configuration and data.",
                ],
            };
        var waits = await FindHindranceAsync(cancellationToken);
        var run = await grain.SubmitAsync(
            spec with
            {
                SubmittedBy = by,
                Priority = priority,
            },
            cancellationToken
        );
        // The run has them once it is trained; who submits it wants to know before.
        return run.Notes.Count == 0 ? run with { Notes = [.. notes, .. waits] } : run;
    }

    private async Task<TrainingRunSnapshot?> FindAsync(
        TrainingRunSpec spec,
        CancellationToken cancellationToken
    )
    {
        var hash = Things.HashOfTraining(
            spec.Config,
            spec.DataDecides,
            [
                Things.Of(spec.Dataset),
                .. spec.Start is { } start ? [Things.Of(start.Version)] : (string[])[],
            ]
        );
        return
            await derivations.FindAsync(hash, cancellationToken)
                is { By: ['r', 'u', 'n', '/', .. var run] }
            ? await grains.GetGrain<ITrainingRunGrain>(run).GetAsync(cancellationToken)
            : null;
    }

    /// <summary>Refuses what <see cref="SubmitAsync"/> would refuse now; nothing changes.</summary>
    /// <inheritdoc cref="SubmitAsync"/>
    public Task RequirePlannableAsync(
        string yaml,
        Action<string> requireModel,
        CancellationToken cancellationToken
    ) => PlanFirstAsync(Read(yaml, requireModel), requireModel, cancellationToken);

    /// <summary>Why no run would begin: nothing, as long as a silo trains.</summary>
    private async Task<IReadOnlyList<string>> FindHindranceAsync(
        CancellationToken cancellationToken
    )
    {
        var pool = await grains
            .GetGrain<ITrainingPoolGrain>(ITrainingPoolGrain.Key)
            .GetAsync(cancellationToken);
        return pool.Slots.Count > 0
            ? []
            :
            [
                "No silo in the cluster can train, so the run stays queued. Install the package orleansml-training on a silo that should train.",
            ];
    }

    /// <summary>What a submission would do; nothing changes.</summary>
    /// <inheritdoc cref="SubmitAsync"/>
    public async Task<RunCheck> CheckAsync(
        string yaml,
        Action<string> requireModel,
        CancellationToken cancellationToken
    )
    {
        var config = await BeginAsync(Read(yaml, requireModel), requireModel, cancellationToken);
        var (data, plan, _) = await PlanAsync(config, dataDecides: true, cancellationToken);
        var check = TrainingCheck.Of(config, data.AsSource(), plan);
        var callers = await FindCallersAsync(config.Model, plan, cancellationToken);
        return check with { Notes = [.. check.Notes, .. callers] };
    }

    private async Task PlanFirstAsync(
        TrainingConfig config,
        Action<string> requireModel,
        CancellationToken cancellationToken
    ) =>
        await PlanAsync(
            await BeginAsync(config, requireModel, cancellationToken),
            cancellationToken
        );

    /// <summary>The configuration as it is now: one that may go on from a version begins with nothing while there is none.</summary>
    private async Task<TrainingConfig> BeginAsync(
        TrainingConfig config,
        Action<string> requireModel,
        CancellationToken cancellationToken
    )
    {
        if (config.StartFrom is not { IfThere: true } start)
            return config;
        var parts = start.Model.Split('@');
        return
            await grains
                .GetGrain<IModelGrain>(parts[0])
                .ResolveAsync(parts.Length > 1 ? parts[1] : "", cancellationToken)
                is null
            ? Read(FirstTraining.Of(config), requireModel)
            : config;
    }

    private static TrainingConfig Read(string yaml, Action<string> requireModel)
    {
        if (!TrainingConfigParser.TryParse(yaml, out var config, out var errors))
            throw Invalid(errors);
        requireModel(config.Model);
        if (config.StartFrom is { } start)
            requireModel(start.Model.Split('@')[0]);
        return config;
    }

    private async Task<(TrainingRunSpec Spec, IReadOnlyList<string> Notes)> PlanAsync(
        TrainingConfig config,
        CancellationToken cancellationToken
    )
    {
        if (PromotionPolicy.Parse(config.Promotion?.When ?? []).Any(rule => rule.TestsWarnings))
            await upgrade.RequireAsync(
                IClusterUpgrade.Since020,
                "Promotion rules that test warnings",
                cancellationToken
            );
        var decides = await upgrade.KnowsAsync(IClusterUpgrade.Since010, cancellationToken);
        if (!decides && config.IsSince010)
            await upgrade.RequireAsync(
                IClusterUpgrade.Since010,
                "Configurations with 'input_features: all', 'type: date', 'type: newton' or 'start_from'",
                cancellationToken
            );
        if (config.HasNewSpellings)
            await upgrade.RequireAsync(
                IClusterUpgrade.Since020,
                "The keys 'optional', 'unfreeze_after', 'hash_buckets' and 'quantile'",
                cancellationToken
            );
        if (config is { Features.Count: > 0, Rows: LearntRows.New })
            await upgrade.RequireAsync(
                IClusterUpgrade.Since020,
                "Configurations with both 'features' and 'rows: new'",
                cancellationToken
            );
        if (config.Outputs.Any(output => output is not { Threshold: null, PositiveClass: null }))
            await upgrade.RequireAsync(
                IClusterUpgrade.Since020,
                "Configurations with 'threshold' or 'positive_class'",
                cancellationToken
            );
        var (data, plan, start) = await PlanAsync(config, decides, cancellationToken);
        return (
            config.ToSpec(data.Rows.Id) with
            {
                Data = data.RequirementOf(PlanSignature.Of(plan.Model)),
                DataDecides = decides,
                Start = start,
            },
            plan.Notes
        );
    }

    private async Task<(TrainingData Data, TrainingPlan Plan, TrainingStart? Start)> PlanAsync(
        TrainingConfig config,
        bool dataDecides,
        CancellationToken cancellationToken
    )
    {
        var data = await resolver.ResolveTrainingAsync(config, cancellationToken);
        // Throws where there is no such topic or place in it.
        if (config.Online is { } online && events is not null)
            await events.ResolveAsync(online.Topic, online.From, cancellationToken);
        TrainingStart? start = null;
        ModelStart? from = null;
        if (config.StartFrom is { } version)
        {
            (start, var network) = await starts.FindAsync(version.Model, cancellationToken);
            from = new ModelStart($"{start.Version}", network, start.Dataset);
        }
        return TrainingPlanner.TryPlan(
            config,
            data.AsSource(),
            out var plan,
            out var errors,
            dataDecides: dataDecides,
            start: from
        )
            ? (data, plan!, start)
            : throw Invalid(errors);
    }

    /// <summary>What the new version would mean for those who call the model.</summary>
    private async Task<IReadOnlyList<string>> FindCallersAsync(
        string name,
        TrainingPlan plan,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelGrain>(name);
        if (await grain.GetAsync(cancellationToken) is not { } model)
            return [];
        Dictionary<int, ModelSignature> signatures = [];
        foreach (var version in ModelSuccession.Concerned(model, PromotionPolicy.ChampionAlias))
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

    private string MakeId(string name)
    {
        var suffix = $"-{time.GetUtcNow():yyyyMMdd-HHmmss}-{Guid.NewGuid().ToString("N")[..6]}";
        var prefix = new string([
            .. name.ToLowerInvariant()
                .Select(c =>
                    char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '.' or '_' ? c : '-'
                )
                .SkipWhile(c => !char.IsAsciiLetterOrDigit(c))
                .Take(ResourceName.MaxLength - suffix.Length),
        ]);
        return (prefix.Length > 0 ? prefix : "run") + suffix;
    }

    private static InvalidInputException Invalid(IReadOnlyList<DocumentError> errors) =>
        DocumentError.Refuse("training configuration", errors);
}
