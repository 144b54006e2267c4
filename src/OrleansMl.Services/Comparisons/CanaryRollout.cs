using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Services.Models;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Comparisons;

/// <summary>Rolls out a version as a canary and waits for the outcome. Cancelling the task ends the canary.</summary>
public sealed class CanaryRollout(IGrainFactory grains, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Runs the canary for a version that passed the promotion checks.</summary>
    internal async Task<PromotedVersion> RunAsync(
        WorkContext<PromoteDocument, PromotedVersion> work,
        PromotedVersion found,
        CanaryKeys keys,
        bool isAutomatic,
        CancellationToken stop
    )
    {
        var serving = grains.GetGrain<IModelServingGrain>(found.Model.Name);
        var now = await GrainRetry.CallAsync(() => serving.GetAsync(stop), time, stop);
        if (RemovedRouting.Describe(now.Policy.Traffic, work.Checkpoint) is not { } removed)
            return await RollOutAsync(work, found, keys, isAutomatic, stop);

        // A later attempt no longer finds the setting in the policy.
        await work.ReportAsync(
            0,
            keys.Steps.Count,
            "canary steps",
            RemovedRouting.AddTo(found, removed)
        );
        return RemovedRouting.AddTo(
            await RollOutAsync(work, found, keys, isAutomatic, stop),
            removed
        );
    }

    private async Task<PromotedVersion> RollOutAsync(
        WorkContext<PromoteDocument, PromotedVersion> work,
        PromotedVersion found,
        CanaryKeys keys,
        bool isAutomatic,
        CancellationToken stop
    )
    {
        var model = found.Model.Name;
        var version = found.Model.Version;
        try
        {
            // Clear first, or an identical canary would be taken for the one that already ended. Both commands are idempotent on retry.
            await SetAsync(model, null, work.Id, stop);
            await FindAsync(found.Model, stop);
            await SetAsync(model, keys.ToPolicy(version, found.Alias), work.Id, stop);
            while (await FindAsync(found.Model, stop) is { Canary: { } canary } traffic)
            {
                if (canary.Phase is CanaryPhase.Promoted)
                    return Promotions.AddToReason(found, $"As a canary, {canary.Reason}");
                if (canary.Phase is CanaryPhase.RolledBack)
                {
                    if (isAutomatic)
                        await SuspendIfManualAsync(found, traffic, stop);
                    return await EndedAsync(found, canary.Reason, stop);
                }

                var waiting = await WaitOrEndIdleAsync(traffic, keys, work.Id, stop);
                await work.ReportAsync(
                    canary.Step,
                    keys.Steps.Count,
                    $"canary steps{(waiting is null ? "" : $"; {waiting}")}"
                );
                await Task.Delay(Pause, time, stop);
            }
            return await EndedAsync(
                found,
                "the canary was removed from the model's serving policy",
                stop
            );
        }
        catch (OperationCanceledException)
        {
            if (await AwaitedWork.IsCancelledAsync(grains.GetGrain<IWorkGrain>(work.Id), time))
                await RollBackAsync(found.Model, work.Id);
            throw;
        }
    }

    /// <summary>Promotes a canary whose model has been idle for too long, because further steps would test nothing.</summary>
    /// <returns>What the canary is waiting for and until when; null if it is not waiting.</returns>
    private async Task<string?> WaitOrEndIdleAsync(
        TrafficSnapshot traffic,
        CanaryKeys keys,
        string work,
        CancellationToken stop
    )
    {
        if (traffic is not { Canary.Phase: CanaryPhase.Running, Policy.Canary: not null })
            return null;
        if (
            keys.GetIdleTimeout() is not { } timeout
            || traffic.Since is not { } began
            // The rows of files have outcomes, but are not counted as requests.
            || traffic.Arms.Any(arm =>
                arm.Requests > 0 || arm.Outcomes > 0 || arm.GroundTruthOutcomes > 0
            )
        )
            return CanaryWait.Describe(traffic, time.GetUtcNow());
        if (time.GetUtcNow() < began + timeout)
            return $"the model has received no requests; if none arrive by {CanaryWait.Format(began + timeout)}, the version is promoted untested (see canary.max_wait)";

        var command = new CanaryCommand
        {
            CommandId = $"{work}-idle",
            Action = CanaryAction.Promote,
            ExpectedExperiment = traffic.Experiment,
            Reason =
                $"it was not tested: the model received no requests for {DurationText.Format(timeout)}, so the remaining steps were skipped (set canary.max_wait to wait longer)",
            By = $"work/{work}",
        };
        var grain = grains.GetGrain<IModelTrafficGrain>(traffic.Model);
        try
        {
            await GrainRetry.CallAsync(() => grain.CommandAsync(command, stop), time, stop);
            return null;
        }
        catch (ConflictException error)
        {
            // The canary has just ended in another way, which the next poll reports.
            return error.Message;
        }
    }

    // A running canary's rollback moves no alias, but the flow's next run must not bring the next version at once either.
    private Task SuspendIfManualAsync(
        PromotedVersion found,
        TrafficSnapshot traffic,
        CancellationToken stop
    ) =>
        traffic is { Canary: { } canary, Decisions: [{ By: not CanaryRules.Actor } decision, ..] }
            ? grains
                .GetGrain<IPromotionSuspensions>(traffic.Model)
                .SuspendAsync(
                    new()
                    {
                        Alias = found.Alias,
                        From = canary.Candidate,
                        To = canary.Stable,
                        Reason = $"canary rolled back: {canary.Reason}",
                        By = decision.By,
                    },
                    stop
                )
            : Task.CompletedTask;

    private async Task<PromotedVersion> EndedAsync(
        PromotedVersion found,
        string reason,
        CancellationToken stop
    ) =>
        await grains.GetGrain<IModelGrain>(found.Model.Name).ResolveAsync(found.Alias, stop)
        == found.Model.Version
            ? Promotions.AddToReason(found, $"Its canary ended: {reason}")
            : found with
            {
                IsPromoted = false,
                Summary = null,
                Reason = $"the canary was rolled back: {reason}",
            };

    private async Task<TrafficSnapshot?> FindAsync(ModelVersionId id, CancellationToken stop)
    {
        var traffic = grains.GetGrain<IModelTrafficGrain>(id.Name);
        var seen = await GrainRetry.CallAsync(() => traffic.GetAsync(stop), time, stop);
        return seen.Canary?.Candidate == id.Version ? seen : null;
    }

    private async Task SetAsync(
        string model,
        CanaryPolicy? canary,
        string work,
        CancellationToken stop
    )
    {
        var serving = grains.GetGrain<IModelServingGrain>(model);
        var now = await GrainRetry.CallAsync(() => serving.GetAsync(stop), time, stop);
        var traffic = (now.Policy.Traffic ?? new TrafficPolicy()) with { Canary = canary };
        var change = new ServingPolicyChange
        {
            CommandId = $"{work}-{(canary is null ? "clear" : "begin")}",
            Policy = now.Policy with
            {
                Traffic = canary is null ? traffic : traffic with { Split = [], Bandit = null },
            },
            Expected = now.Revision,
            By = $"work/{work}",
        };
        await GrainRetry.CallAsync(() => serving.SetAsync(change, stop), time, stop);
    }

    private async Task RollBackAsync(ModelVersionId id, string work)
    {
        if (
            await FindAsync(id, CancellationToken.None) is not { Canary.Phase: CanaryPhase.Running }
        )
            return;
        var traffic = grains.GetGrain<IModelTrafficGrain>(id.Name);
        var command = new CanaryCommand
        {
            CommandId = $"{work}-cancel",
            Action = CanaryAction.RollBack,
            Expected = id.Version,
            Reason = "its promotion was cancelled",
            By = $"work/{work}",
        };
        await GrainRetry.CallAsync(
            () => traffic.CommandAsync(command, CancellationToken.None),
            time,
            CancellationToken.None
        );
    }
}
