using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Effects;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Work;
using OrleansMl.Services.Security;
using OrleansMl.Services.Serving.Rollout;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Comparisons;

/// <summary>
/// Assigns an alias to a version if it beats the current holder, loads on all silos and meets the latency limit. The reason is recorded in the
/// alias history.
/// </summary>
public sealed class PromoteWork(
    IGrainFactory grains,
    ComparedVersions versions,
    ServedCalls served,
    VersionWarmUp warmUp,
    CanaryRollout rollout,
    PromotionReports reports,
    RuleAudit audit,
    TimeProvider time,
    Lazy<IChangeEffects>? effects = null,
    IOutcomeRowStore? loops = null
) : IWork<PromoteDocument, PromotedVersion>, IDerivedWork<PromoteDocument, PromotedVersion>
{
    public const string Kind = "promote";

    private const int MaxReason = 500;
    private const int MaxNewerVersions = 3;

    private readonly PromotionComparisons _comparisons = new(grains, versions);

    public static WorkTraits Traits =>
        new()
        {
            SubjectPage = "models/{subject}",
            DeletedWith = DeletionKinds.Model,
            RejectedStatus = ("not promoted", IsError: false),
            ReadOutcome = WorkOutcome.From<PromotedVersion>(result =>
                new(
                    Rejection: result.IsPromoted ? null : Promotions.Summarize(result),
                    Warnings: result.Warnings ?? result.Comparison?.Warnings
                )
            ),
        };

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindInputsAsync(
        PromoteDocument document,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return _comparisons.FindInputsAsync(document, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<bool> IsReusableAsync(PromotedVersion result, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(result);
        return Task.FromResult(result.IsLasting);
    }

    /// <inheritdoc/>
    public async Task<PromotedVersion> RunAsync(
        WorkContext<PromoteDocument, PromotedVersion> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        var request = work.Document;
        // Reuse an earlier attempt's comparison, since the alias may have moved.
        var found = work.Checkpoint?.Comparison is { } before
            ? work.Checkpoint
            : await GrainRetry.CallAsync(() => EvaluateAsync(work, request, stop), time, stop);
        if (!found.IsPromoted)
            return found;

        var result = RemovedRouting.Explain(
            await GrainRetry.CallAsync(() => HandOverAsync(work, found, stop), time, stop)
        );
        var change = new ModelChange(result.Model.Name, result.Model.Version, result.Alias);
        return result is { IsPromoted: true, HadAlias: false } && effects is not null
            ? result with
            {
                Effects = await effects.Value.FindAsync(change, stop),
            }
            : result;
    }

    /// <summary>Assigns the alias to a version that passed the checks. Idempotent.</summary>
    private async Task<PromotedVersion> HandOverAsync(
        WorkContext<PromoteDocument, PromotedVersion> work,
        PromotedVersion found,
        CancellationToken stop
    )
    {
        var request = work.Document;
        var model = grains.GetGrain<IModelGrain>(found.Model.Name);
        var snapshot = await GetModelAsync(found.Model.Name, stop);
        int? there = snapshot.Aliases.TryGetValue(request.Alias, out var holder) ? holder : null;
        if (there == found.Model.Version)
            return found;

        var gate = new ServingGate(snapshot);
        var submitter = await GetSubmitterAsync(work.Id, stop);
        var isAutomatic = IsAutomatic(request, submitter);
        gate.RequireSeen(request.Alias, request.Expected);
        var needsPerson =
            await LoopReplacements.FindAsync(loops, snapshot, found.Model, request, stop)
                is { IsProposed: true }
            && isAutomatic;
        if (isAutomatic && !needsPerson && gate.FindSuspension(request.Alias) is { } suspension)
            return found with { IsPromoted = false, Reason = suspension };
        if (request.ForwardOnly && there > found.Model.Version)
            return found with
            {
                IsPromoted = false,
                Reason = $"the alias already points to the newer version {there}",
            };
        if (request.ForwardOnly && await LaterMoves.FindAsync(model, found, stop) is { } later)
            return found with { IsPromoted = false, Reason = later };
        if (needsPerson || !gate.MayServe(found.Model.Version, request.Alias))
            return found with
            {
                IsPromoted = false,
                Reason = await AwaitApprovalAsync(snapshot, found, work.Id, stop),
            };
        // The comparison was against the alias's holder at that time, if any. Do not override a later move.
        if (
            request.Against is null
            && found.Comparison is { } compared
            && compared.Against?.Version != there
        )
            throw new ConflictException(
                $"The alias '{request.Alias}' changed while {found.Model} was being compared with {compared.Against?.ToString() ?? "no version"}. Run the promotion again."
            );
        if (
            request
                is { If: PromotionRequirement.NoRegression, Alias: PromotionPolicy.ChampionAlias }
            && await LaterMoves.IsRetrainedDuringAsync(grains, found, work.Id, stop)
        )
            throw new ConflictException(
                $"Another training took the alias '{request.Alias}' while {found.Model} was being compared. Run the promotion again."
            );
        if (request.Canary is { } canary && there is not null)
            return await rollout.RunAsync(work, found, canary, isAutomatic, stop);

        // Online learning can overtake an application's version in number, but that version's first promotion is no rollback.
        var isRetraining =
            !isAutomatic
            && snapshot.StageOf(found.Model.Version) is not VersionStage.Retired
            && await model.GetVersionAsync(found.Model.Version, stop) is { RowClass: not null };
        var entry = await audit.RecordRequestedAsync(
            "promotion",
            "model.alias.move",
            $"model/{found.Model.Name}",
            $"{request.Alias}: {(there is null ? "no version" : $"version {there}")} -> version {found.Model.Version} (task {work.Id}, submitted by {submitter}): {found.Reason}",
            $"work/{work.Id}",
            stop
        );
        try
        {
            await model.MoveAliasAsync(
                new AliasMove
                {
                    CommandId = work.Id,
                    Alias = request.Alias,
                    Version = found.Model.Version,
                    Expected = there ?? 0,
                    IsAutomatic = isAutomatic,
                    Resume = isRetraining,
                    Reason = Short($"submitted by {submitter}: {found.Reason}"),
                    By = $"work/{work.Id}",
                },
                stop
            );
        }
        catch (Exception error)
            when (error is ConflictException or NotFoundException or InvalidInputException)
        {
            await audit.RecordRejectedAsync(entry, error.Message, CancellationToken.None);
            throw;
        }

        await audit.RecordCompletedAsync(entry, CancellationToken.None);
        return found;
    }

    private async Task<PromotedVersion> EvaluateAsync(
        WorkContext<PromoteDocument, PromotedVersion> work,
        PromoteDocument request,
        CancellationToken stop
    )
    {
        var things = work.MadeOf;
        var id = ModelVersionId.Parse(things[0]["model/".Length..], CultureInfo.InvariantCulture);
        var model = await GetModelAsync(id.Name, stop);
        if (model.Aliases.GetValueOrDefault(request.Alias) == id.Version)
            return new PromotedVersion
            {
                Model = id,
                Alias = request.Alias,
                IsPromoted = true,
                HadAlias = true,
                Reason = "the version already has the alias",
            };

        // The hand-over asks again. Asking now saves the comparison.
        var gate = new ServingGate(model);
        gate.RequireSeen(request.Alias, request.Expected);
        var replacement = await LoopReplacements.FindAsync(loops, model, id, request, stop);
        if (
            replacement is not { IsProposed: true }
            && gate.FindSuspension(request.Alias) is { } suspension
            && IsAutomatic(request, await GetSubmitterAsync(work.Id, stop))
        )
            return new PromotedVersion
            {
                Model = id,
                Alias = request.Alias,
                IsPromoted = false,
                Reason = suspension,
            };

        DatasetVersionId? dataset = request.Dataset is null
            ? null
            : DatasetVersionId.Parse(things[^1]["data/".Length..], CultureInfo.InvariantCulture);

        // Rules come first: a version with target leakage would win the comparison.
        var rules = await ApplyRulesAsync(work.Id, id, dataset, request, stop);
        if (rules is { Promoted: false })
            return new PromotedVersion
            {
                Model = id,
                Alias = request.Alias,
                IsPromoted = false,
                Reason = rules.Reason,
            };

        var (blocks, change) = await CheckCallersAsync(id, request.Alias, stop);
        var comparisons = new PromotionComparisons(grains, versions.InTask(new(work.Id)));
        var check = LoopReplacements.FindCheck(replacement, request)
            ?? await comparisons.CheckAsync(
                things,
                request,
                rows => work.ReportAsync(rows, unit: "rows"),
                stop
            );
        var found = new PromotedVersion
        {
            Model = id,
            Alias = request.Alias,
            IsPromoted = check.IsPassed,
            Reason = check.Reason,
            Summary = check.Summary,
            Comparison = check.Comparison,
            Warnings = check.Warnings,
            IsLasting = !check.IsPassed,
        };
        found = await FruitlessRetraining.WarnAsync(grains, found, stop);
        if (found.IsPromoted && change is not null)
            found = Promotions.AddToReason(found, change) with
            {
                IsPromoted = !blocks && !request.ForwardOnly,
            };
        if (found.IsPromoted)
        {
            try
            {
                await warmUp.WarmAsync(id, stop);
                if (
                    request.LatencyP99Ms is { } most
                    && await served.MeasureAsync(id, stop) is var taken
                    && taken > most
                )
                    found = found with
                    {
                        IsPromoted = false,
                        Reason =
                            $"{id} has a p99 latency of {taken:0.###} ms, above the limit of {most:0.###} ms",
                    };
            }
            catch (ConflictException error)
            {
                found = found with { IsPromoted = false, Reason = error.Message };
            }
        }
        if (found.IsPromoted && rules is not null)
            found = Promotions.AddToReason(found, rules.Reason);

        await work.ReportAsync(
            new()
            {
                Done = 1,
                Total = 1,
                Unit = "comparisons",
            },
            found
        );
        return found;
    }

    /// <summary>Describes what the alias's callers would notice. A change blocks the promotion if their requests would be misread instead of rejected.</summary>
    private async Task<(bool Blocks, string? Change)> CheckCallersAsync(
        ModelVersionId id,
        string alias,
        CancellationToken stop
    )
    {
        var model = grains.GetGrain<IModelGrain>(id.Name);
        if (
            await model.ResolveAsync(alias, stop) is not { } holder
            || await model.GetVersionAsync(holder, stop) is not { } served
            || await model.GetVersionAsync(id.Version, stop) is not { } next
        )
            return (false, null);

        if (SignatureChanges.FindOtherColumns(served.Signature, next.Signature) is { } misread)
            return (
                true,
                $"However, version {id.Version} {misread}, so callers of version {holder} could get wrong predictions. Once those callers are ready for the new inputs, run: oml model alias {id.Name} {alias} {id.Version}"
            );
        return SignatureChanges.Find(served.Signature, next.Signature) is { } change
            ? (
                false,
                $"Callers of version {holder} may need changes: version {id.Version} {change}"
            )
            : (false, null);
    }

    /// <summary>Evaluates <c>when</c> as a training configuration's <c>promotion.when</c> is evaluated; null if there are no rules.</summary>
    private async Task<PromotionDecision?> ApplyRulesAsync(
        string work,
        ModelVersionId id,
        DatasetVersionId? dataset,
        PromoteDocument request,
        CancellationToken stop
    )
    {
        if (request.When is not { } rules)
            return null;

        var model = grains.GetGrain<IModelGrain>(id.Name);
        var version = (await model.GetVersionAsync(id.Version, stop))!;
        var champion = await model.ResolveAsync(PromotionPolicy.ChampionAlias, stop) is { } number
            ? await model.GetVersionAsync(number, stop)
            : null;
        var holder = champion is null
            ? null
            : new PromotionChampion(champion.Id.Version, champion.Evaluations, champion.Warnings);
        var parsed = PromotionPolicy.Parse(rules);
        if (holder is not null)
            holder = holder with
            {
                Paired = await versions.RescoreAsync(
                    version,
                    champion!,
                    parsed,
                    dataset,
                    request.Split,
                    stop
                ),
            };

        // No report is computed for a version that the other rules reject.
        var decision = PromotionPolicy.Decide(
            request.Alias,
            previous: null,
            [.. parsed.Where(rule => !rule.TestsReports)],
            version.Evaluations,
            holder,
            version.Warnings
        );
        var needed = parsed
            .SelectMany(rule => rule.ReportedMetrics)
            .ToLookup(metric => metric.OfChampion);
        if (decision is { Promoted: false } || needed.Count == 0)
            return decision;

        // Online learning registers versions faster than reports are computed, and the backlog must not grow.
        var latest = await model.ResolveAsync("latest", stop);
        if (request.ForwardOnly && latest - id.Version > MaxNewerVersions)
            return new PromotionDecision
            {
                Alias = request.Alias,
                Promoted = false,
                Reason =
                    $"the report on {id} was skipped because the newer version {latest} already exists, so the promotion rules could not be checked",
            };

        List<string> problems = [];
        (DatasetVersionId, string)? rows = dataset is { } named ? (named, request.Split) : null;
        var own = await reports.GetAsync(work, version, [.. needed[false]], rows, problems, stop);
        if (holder is not null)
            holder = holder with
            {
                Reports = await reports.GetAsync(
                    work,
                    champion!,
                    [.. needed[true]],
                    rows,
                    problems,
                    stop
                ),
            };

        decision = PromotionPolicy.Decide(
            request.Alias,
            previous: null,
            parsed,
            version.Evaluations,
            holder,
            version.Warnings,
            own
        )!;
        return decision with { Reason = string.Join(". ", problems.Prepend(decision.Reason)) };
    }

    /// <summary>Proposes a version that lacks approval, and returns the proposal's status.</summary>
    private async Task<string> AwaitApprovalAsync(
        ModelSnapshot model,
        PromotedVersion found,
        string id,
        CancellationToken stop
    )
    {
        var version = found.Model.Version;
        var checks = $"Automatic checks: {found.Reason}";
        var proposal = model.Proposals.FirstOrDefault(each => each.Version == version);
        if (proposal is { IsApproved: false })
            return $"{proposal.DecidedBy} declined the promotion{(proposal.DecisionReason.Length > 0 ? $": {proposal.DecisionReason}" : "")}. {checks}";
        if (proposal is null)
            await ProposeAsync(found, id, stop);
        return $"the version is awaiting approval ('oml model approve {found.Model}'). {checks}";
    }

    /// <summary>Proposes the version in the name of the task's submitter, so that the submitter cannot approve it.</summary>
    private async Task ProposeAsync(PromotedVersion found, string id, CancellationToken stop)
    {
        var name = found.Model.Name;
        var version = found.Model.Version;
        var submitter = await GetSubmitterAsync(id, stop);
        var entry = await audit.RecordRequestedAsync(
            "promotion",
            "model.propose",
            $"model/{name}",
            $"version {version} (task {id}, submitted by {submitter}): {found.Reason}",
            $"work/{id}",
            stop
        );
        await grains
            .GetGrain<IModelGrain>(name)
            .ProposeAsync(version, Short($"task {id}: {found.Reason}"), submitter, stop);
        await audit.RecordCompletedAsync(entry, CancellationToken.None);
    }

    private async Task<string> GetSubmitterAsync(string id, CancellationToken stop)
    {
        var task = await grains.GetGrain<IWorkGrain>(id).GetAsync(stop);
        // An Orleans client without a token need not give a name.
        return task?.Spec.SubmittedBy is { Length: > 0 } submitter ? submitter : "unknown";
    }

    private async Task<ModelSnapshot> GetModelAsync(string name, CancellationToken stop) =>
        await grains.GetGrain<IModelGrain>(name).GetAsync(stop)
        ?? throw new NotFoundException($"Model '{name}' was not found.");

    private static bool IsAutomatic(PromoteDocument request, string submitter) =>
        request.Automatic
        || request.ForwardOnly
        || submitter.StartsWith("flow/", StringComparison.Ordinal);

    private static string Short(string reason) =>
        reason.Length > MaxReason ? reason[..MaxReason] : reason;
}
