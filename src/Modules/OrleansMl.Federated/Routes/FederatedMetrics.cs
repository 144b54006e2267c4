using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Selection;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Serving;

namespace OrleansMl.Federated.Routes;

/// <summary>Metrics on device requests and their outcomes. No tag identifies a job or device.</summary>
internal sealed class FederatedMetrics
{
    private static readonly KeyValuePair<string, object?> Work = new("outcome", "work");
    private static readonly KeyValuePair<string, object?> None = new("outcome", "none");
    private static readonly KeyValuePair<string, object?> Limited = new("outcome", "limited");
    private readonly IStepCounts _counts;
    private readonly Counter<long> _checkIns;
    private readonly Counter<long> _steps;
    private readonly Counter<long> _updates;
    private readonly Counter<long> _bytes;

    // Kept while the selector holds the round. Keyed by plan, since the round object is replaced when its deadline moves.
    private readonly ConditionalWeakTable<
        DevicePlan,
        ConcurrentDictionary<(long Device, DeviceStep Step), bool>
    > _reached = new();

    public FederatedMetrics(IMeterFactory meters, DeviceSelector selector, IStepCounts counts)
    {
        _counts = counts;
        var meter = meters.Create(GatewayMeter.Name);
        _checkIns = meter.CreateCounter<long>(
            "oml.federated.check_ins",
            description: "Device check-ins, by whether a task was assigned"
        );
        _steps = meter.CreateCounter<long>(
            "oml.federated.steps",
            description: "Distinct devices that reached a step of a round"
        );
        _updates = meter.CreateCounter<long>(
            "oml.federated.uploads",
            description: "Device updates, by outcome"
        );
        _bytes = meter.CreateCounter<long>(
            "oml.federated.received",
            "By",
            "Bytes of fully received updates"
        );
        meter.CreateObservableGauge(
            "oml.federated.waiting",
            () => selector.Waiting,
            description: "Devices waiting for a task"
        );
    }

    /// <summary>Counts a completed check-in.</summary>
    public void CheckedIn(bool gotWork) => _checkIns.Add(1, gotWork ? Work : None);

    /// <summary>Counts a check-in of a device that lacks something that the round needs.</summary>
    public void Declined(UnmetRequirement unmet) =>
        _counts.Declined(unmet.Round.Job, unmet.Round.Round, unmet.Name);

    /// <summary>Counts a rate-limited check-in.</summary>
    public void CheckInLimited() => _checkIns.Add(1, Limited);

    /// <summary>Counts a device once per round step. Devices missing from the next step have dropped out.</summary>
    public void Reached(RoundPlan round, long device, DeviceStep step)
    {
        if (!_reached.GetOrCreateValue(round.Plan).TryAdd((device, step), true))
            return;
        var name = step switch
        {
            DeviceStep.Task => RoundSteps.Task,
            DeviceStep.Weights => RoundSteps.Weights,
            DeviceStep.Sent => RoundSteps.Sent,
            _ => RoundSteps.Update,
        };
        _steps.Add(1, new KeyValuePair<string, object?>("step", name));
        // The ledger is authoritative for accepted updates.
        if (step is not DeviceStep.Update)
            _counts.Reached(round.Job, round.Round, name);
    }

    /// <summary>Counts bytes sent to a device.</summary>
    public void Sent(RoundPlan round, long device, long bytes) =>
        _counts.RecordTransfer(round.Job, round.Round, device, bytes, 0);

    /// <summary>Counts bytes received from a device.</summary>
    public void RecordBytesReceived(in TaskClaims task, long bytes) =>
        _counts.RecordTransfer(task.Job, task.Round, task.Device, 0, bytes);

    /// <summary>Counts an update.</summary>
    /// <param name="refusal">The rejection reason; null if accepted.</param>
    public void Received(string? refusal, long bytes)
    {
        _updates.Add(1, new KeyValuePair<string, object?>("outcome", refusal ?? "accepted"));
        _bytes.Add(bytes);
    }
}
