using Microsoft.AspNetCore.Http;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Routes;
using OrleansMl.Federated.Selection;

namespace OrleansMl.Federated.Protocol;

/// <summary>Resolves the device tasks named in routes.</summary>
internal sealed class DeviceTasks(
    DeviceTokens tokens,
    DeviceSelector selector,
    DeviceModels jobs,
    FederatedMetrics metrics
)
{
    // The time that a newly started or lagging silo may need to learn of a round.
    private static readonly TimeSpan PropagationDelay = TimeSpan.FromSeconds(1);

    /// <summary>Issues the token for a device's task in a round.</summary>
    public string Issue(RoundPlan round, long device) => tokens.IssueTask(round, device);

    /// <summary>Verifies that a task belongs to the calling device.</summary>
    /// <exception cref="DeviceRejection">It is none, another's, or long over.</exception>
    public TaskClaims Require(string name, DeviceCall call)
    {
        var device = call.Device.Number;
        var verdict = tokens.VerifyTask(name, out var task);
        if (verdict == TokenVerdict.Unknown)
            throw DeviceRejection.NotSelected(
                "This task was not issued by this cluster, or the cluster's key has since been rotated. Check in for a new task."
            );
        if (task.Device != device)
            throw DeviceRejection.NotSelected(
                $"The task was not assigned to device {device}. Check in for a new task."
            );
        return verdict == TokenVerdict.Good ? task : throw Closed(task);
    }

    /// <summary>Returns a task's round, provided that the task is still open.</summary>
    /// <exception cref="DeviceRejection">It is over, or this silo doesn't know it.</exception>
    public async ValueTask<RoundPlan> RequireRoundAsync(TaskClaims task, DeviceCall call)
    {
        RequireOpen(task);
        if (selector.Find(task.Job, task.Round) is { } round)
            return round;

        // A silo that started after the job ended never learns of its rounds.
        if (await jobs.HasEndedAsync(task.Job, call.Aborted))
            throw Closed(task);
        throw new DeviceRejection(
            StatusCodes.Status503ServiceUnavailable,
            Gateway.Operations.ErrorCodes.Unavailable,
            $"Round {task.Round} of '{task.Job}' is not yet known to this silo. Try again, or use another silo.",
            retryAfter: PropagationDelay
        );
    }

    /// <summary>As <see cref="RequireRoundAsync"/>, for a device that requests the weights.</summary>
    public async ValueTask<RoundPlan> RequireBaseAsync(string name, DeviceCall call)
    {
        var round = await RequireRoundAsync(Require(name, call), call);
        metrics.Reached(round, call.Device.Number, DeviceStep.Weights);
        return round;
    }

    /// <summary>Rejects a task whose update this silo knows would be too late.</summary>
    public void RequireOpen(in TaskClaims task)
    {
        switch (selector.GetTaskStatus(task))
        {
            case DeviceTaskStatus.Closed:
                throw Closed(task);
            case DeviceTaskStatus.Outdated:
                throw DeviceRejection.PlanOutdated(
                    $"Job '{task.Job}' no longer accepts updates based on round {task.Round}. Check in for newer weights.",
                    selector.GetRetryDelay(task)
                );
        }
    }

    private DeviceRejection Closed(in TaskClaims task) =>
        DeviceRejection.RoundClosed(
            $"Round {task.Round} of '{task.Job}' has ended. Discard the task and check in again.",
            selector.GetRetryDelay(task)
        );
}
