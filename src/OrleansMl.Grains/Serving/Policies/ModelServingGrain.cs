using System.Text.Json;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Sequences;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Serving.Acceleration;
using OrleansMl.Services.Serving.Residency;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Grains.Serving.Policies;

/// <summary>Stores a model's serving policy and its revision.</summary>
[GrainType("model-serving")]
internal sealed partial class ModelServingGrain(
    [PersistentState("model-serving", GrainStorageNames.Default)]
        IPersistentState<ModelServingState> state,
    RoutePush push,
    ServingSilos silos,
    IProjects projects,
    ModelScopeGuard scope,
    TimeProvider time,
    IGrainContext context,
    ILogger<ModelServingGrain> logger,
    QualityReader qualities
) : Grain, IModelServingGrain, IPurgeableGrain, IMovableGrain
{
    // Retries arrive soon after the original command, so a short history is enough.
    private const int RecentCommands = 16;
    private readonly DurableState<ModelServingState> _state = new(state, context, logger);

    private string Model => this.GetPrimaryKeyString();

    void IMovableGrain.MoveTo(SiloAddress silo) => _state.MoveTo(silo);

    public Task<ServingPolicySnapshot> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Snapshot(_state.Current));

    public Task PurgeAsync(int? version, CancellationToken cancellationToken) =>
        version is null && _state.Exists ? _state.ClearAsync() : Task.CompletedTask;

    public async Task<ServingPolicySnapshot> SetAsync(
        ServingPolicyChange change,
        CancellationToken cancellationToken
    )
    {
        CommandIds.Check(change.CommandId);

        var current = _state.Current;
        foreach (var command in current.Commands)
        {
            if (command.CommandId == change.CommandId)
                return command.Answer;
        }

        change = change with
        {
            Policy = QualityPolicies.KeepRetraining(current.Policy, change.Policy) with
            {
                Withdrawn = change.Policy.Withdrawn is []
                    ? null
                    : change.Policy.Withdrawn ?? current.Policy.Withdrawn,
            },
        };
        var problems = ServingPolicyChecks.Problems(change.Policy);
        if (problems.Count > 0)
            throw new InvalidInputException(string.Join(' ', problems));

        // Unchanged references are not checked again, so that a revoked share does not block other changes.
        var added = ResourceUses
            .Of(Model, change.Policy.Watch)
            .Except(ResourceUses.Of(Model, current.Policy.Watch))
            .ToList();
        projects.Require(Model, added);
        await scope.RequireAsync(ChangeNotes.Grant, added, cancellationToken);

        var model = await GrainFactory.GetGrain<IModelGrain>(Model).GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Model '{Model}' was not found.");

        current = _state.Current;
        // An unchanged section remains valid even if the aliases that it names have moved.
        var trafficProblems = IsUnchanged(current.Policy.Traffic, change.Policy.Traffic)
            ? []
            : TrafficPolicyChecks.Problems(change.Policy.Traffic, model).ToList();
        if (trafficProblems.Count > 0)
            throw new InvalidInputException(string.Join(' ', trafficProblems));
        if (
            model.IsPipeline
            && change.Policy.Cache is { } cache
            && !IsUnchanged(current.Policy.Cache, cache)
        )
            throw new InvalidInputException(
                $"cache: not supported for pipeline '{Model}', because cached predictions would become stale when one of its models changes. Enable caching on the pipeline's models instead."
            );

        // Only the model's retraining grain checks these settings against the model, and creates the flow that they need.
        if (
            !IsUnchanged(current.Policy.Retraining, change.Policy.Retraining)
            && RequestContext.Get(RetrainingNames.CheckedHeader) is null
        )
            throw new InvalidInputException(
                $"retraining: this section cannot be changed in the serving policy. Omit it, and use 'oml model retrain {Model}' with --continuous or --stop."
            );

        var deviceWarnings = CheckDevice(model, change.Policy.Device);
        await RequireFitToShareAsync(model, current.Policy, change.Policy, cancellationToken);
        await RequireSequencesAsync(model, current.Policy, change.Policy, cancellationToken);
        var withdraws = !IsUnchanged(current.Policy.Withdrawn, change.Policy.Withdrawn);
        if (withdraws && change.Policy.Withdrawn is not null)
            await RequireItemsAsync(model, cancellationToken);
        var warnings = await FindWarningsAsync(
            model,
            current.Policy,
            change.Policy,
            cancellationToken
        );
        warnings.AddRange(deviceWarnings);
        warnings.AddRange(
            await CheckQualityAsync(model, current.Policy, change.Policy, cancellationToken)
        );

        current = _state.Current;
        if (change.Expected is { } expected && expected != current.Revision)
            throw new ConflictException(
                $"The serving policy of model '{Model}' has revision {current.Revision}, but the request expected revision {expected}. Reload the policy and reapply your change."
            );

        var next = current with
        {
            Revision = current.Revision + 1,
            Policy = change.Policy,
            ChangedAt = time.GetUtcNow(),
            ChangedBy = ChangeNotes.CallerOr(change.By),
        };
        var snapshot = Snapshot(next) with { Warnings = warnings.Count > 0 ? warnings : null };
        await _state.CommitAsync(
            next with
            {
                Commands =
                [
                    .. current.Commands.Skip(
                        Math.Max(0, current.Commands.Count - RecentCommands + 1)
                    ),
                    new ServingCommand { CommandId = change.CommandId, Answer = snapshot },
                ],
            }
        );

        ChangeNotes.Add(ServingPolicyChanges.Describe(current.Revision, current.Policy, snapshot));
        LogChanged(Model, snapshot.Revision, next.ChangedBy);
        await (withdraws ? push.SendAndWaitAsync(Model) : push.SendAsync(Model));
        return snapshot;
    }

    private async Task RequireItemsAsync(ModelSnapshot model, CancellationToken cancellationToken)
    {
        var version = await GrainFactory
            .GetGrain<IModelGrain>(Model)
            .GetVersionAsync(model.LatestVersion, cancellationToken);
        if (
            version is not null
            && TaskRegistry.Of(version.Signature).FindObstacle(TaskCapability.Withdrawals)
                is { } obstacle
        )
            throw new InvalidInputException($"withdrawn: {obstacle}, but {version.Id} is not one.");
    }

    // A missing GPU is only a warning, because GPU silos may join later.
    private string[] CheckDevice(ModelSnapshot model, ServingDevice? device)
    {
        if (device is not { } requested || requested == ServingDevice.Cpu)
            return [];
        if (model.IsPipeline)
            throw new InvalidInputException(
                $"device: not supported for pipeline '{Model}'. Set it on the pipeline's models instead."
            );

        return silos
            .Up()
            .Any(silo =>
                silo.Gpus?.Working.Any(kind => ServingGpu.Satisfies(kind, requested)) == true
            )
            ? []
            :
            [
                $"device: no silo has a working {ServingGpus.NameOf(requested)} (Silo:ServingDevices), so the model runs on the CPU for now.",
            ];
    }

    // Requests routed to a version with different inputs are rejected as caller errors, which count against no
    // version, so a canary would never end. Shadows may differ: their rejections are counted and invisible to callers.
    private async Task RequireFitToShareAsync(
        ModelSnapshot model,
        ServingPolicy current,
        ServingPolicy next,
        CancellationToken cancellationToken
    )
    {
        if (next.Traffic is not { } traffic || IsUnchanged(current.Traffic, traffic))
            return;

        List<ModelVersionSnapshot> versions = [];
        foreach (var number in TrafficPolicyChecks.Sharing(traffic, model))
        {
            new ServingGate(model).RequireApproved(number);
            var version = await GrainFactory
                .GetGrain<IModelGrain>(Model)
                .GetVersionAsync(number, cancellationToken);
            if (version is not null)
                versions.Add(version);
        }

        var problems = TrafficPolicyChecks.Problems(versions).ToList();
        if (problems.Count > 0)
            throw new InvalidInputException(string.Join(' ', problems));
    }

    // A changed section must match the currently served version. Other versions are checked when a sequence starts on
    // them.
    private async Task RequireSequencesAsync(
        ModelSnapshot model,
        ServingPolicy current,
        ServingPolicy next,
        CancellationToken cancellationToken
    )
    {
        if (
            next.Sequences is not { } sequences
            || model.LatestVersion == 0
            || IsUnchanged(current.Sequences, sequences)
        )
            return;

        var served = VersionReferences.Resolve(model, "");
        var version = await GrainFactory
            .GetGrain<IModelGrain>(Model)
            .GetVersionAsync(served.Version, cancellationToken);
        if (version is null)
            return;

        var problems = SequencePolicyChecks.Problems(sequences, version.Signature).ToList();
        if (problems.Count > 0)
            throw new InvalidInputException(
                $"Model version {served} is incompatible with the 'sequences' section of the serving policy: {string.Join(' ', problems)}"
            );

        // Building the initial state validates its values.
        _ = InitialState.Of(sequences, version.Signature);
    }

    private async Task<List<string>> FindWarningsAsync(
        ModelSnapshot model,
        ServingPolicy current,
        ServingPolicy next,
        CancellationToken cancellationToken
    )
    {
        if (next.Watch is not { } watch)
            return [];

        var routed = next.Traffic is { } traffic ? TrafficPolicyChecks.Sharing(traffic, model) : [];
        List<ModelSignature> signatures = [];
        foreach (var number in model.Aliases.Values.Append(model.LatestVersion).Union(routed))
        {
            var version = await GrainFactory
                .GetGrain<IModelGrain>(Model)
                .GetVersionAsync(number, cancellationToken);
            if (version is not null)
                signatures.Add(version.Signature);
        }

        List<string> warnings =
            signatures.Count == 0 ? [] : [.. WatchReferences.FindUnknown(watch, model, signatures)];

        // Only for a new reference has the caller's access to the dataset been checked.
        if (
            watch.Reference is { } reference
            && reference != current.Watch?.Reference
            && await CheckReferenceAsync(reference, cancellationToken) is { } problem
        )
            warnings.Add($"watch.reference: {problem}");
        return warnings;
    }

    /// <summary>Rejects quality settings that the model's task does not support, and returns warnings.</summary>
    private async Task<IEnumerable<string>> CheckQualityAsync(
        ModelSnapshot model,
        ServingPolicy current,
        ServingPolicy next,
        CancellationToken cancellationToken
    )
    {
        if (!QualityPolicies.ListMetrics(next).Any() && next.Watch?.Quality is null)
            return [];

        var routed = next.Traffic is { } traffic ? TrafficPolicyChecks.Sharing(traffic, model) : [];
        var inUse = model
            .Aliases.Values.Append(model.LatestVersion)
            .Union(routed)
            .Where(model.IsServable);
        List<LiveTask> tasks =
        [
            .. (await qualities.FindTasksAsync(Model, inUse, cancellationToken)).Values,
        ];
        var problems = QualityPolicies.FindProblems(current, next, tasks).ToList();
        if (problems.Count > 0)
            throw new InvalidInputException(string.Join(' ', problems));
        return QualityPolicies.FindWarnings(next, tasks);
    }

    private async Task<string?> CheckReferenceAsync(
        DatasetVersionId reference,
        CancellationToken cancellationToken
    ) =>
        await GrainFactory
            .GetGrain<IDatasetGrain>(reference.Name)
            .DescribeVersionAsync(reference.Version, cancellationToken)
            is null
            ? $"Dataset version {reference} does not exist, so drift cannot be measured."
            : await BlockedRows.FindWarningAsync(GrainFactory, reference, cancellationToken);

    private static bool IsUnchanged<T>(T current, T next) =>
        JsonSerializer.Serialize(current, ContractsJson.Options)
        == JsonSerializer.Serialize(next, ContractsJson.Options);

    private ServingPolicySnapshot Snapshot(ModelServingState source) =>
        new()
        {
            Model = Model,
            Revision = source.Revision,
            Policy = source.Policy,
            ChangedAt = source.ChangedAt,
            ChangedBy = source.ChangedBy,
        };

    [LoggerMessage(
        LogLevel.Information,
        "Serving policy of model {Model} is now revision {Revision}, set by {By}."
    )]
    private partial void LogChanged(string model, long revision, string by);
}
