using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Routes;
using OrleansMl.Federated.Selection;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Federated.Protocol;

/// <summary>Validates, limits and counts check-ins.</summary>
internal sealed class DeviceCheckIns(
    DeviceSelector selector,
    DeviceRates rates,
    FederatedMetrics metrics
)
{
    private const int ProtocolVersion = 1;
    private const int MaxWaitSeconds = 60;
    private const int MaxOperators = 1_000;

    /// <summary>Assigns a task to a device or returns when to retry.</summary>
    /// <exception cref="DeviceRejection">It asks too often, or speaks another protocol.</exception>
    public async ValueTask<SelectionResult> SelectAsync(CheckInRequest request, DeviceCall call)
    {
        Require(
            rates.TakeForSilo(),
            "This silo has reached its rate limit for device check-ins. Try again later."
        );
        var device = call.Device;
        var deviceRequest = new DeviceRequest(
            device,
            Check(request),
            CapabilityNames.Read(request.Capabilities ?? [])
        )
        {
            MemoryBytes = request.MemoryBytes,
            Declined = request.Declined,
            Operators = request.Operators?.ToHashSet(),
        };
        var result =
            request.WaitSeconds == 0
                ? await selector.CheckInOrWaitAsync(deviceRequest, call.Aborted)
                : await selector.WaitAsync(
                    deviceRequest,
                    TimeSpan.FromSeconds(request.WaitSeconds),
                    call.Aborted
                );
        if (result.IsAccepted)
            metrics.Reached(result.Round, device.Number, DeviceStep.Task);
        else
            Require(
                rates.TakeForDevice(device.Number, call.Address),
                $"Device {device.Number} is checking in too often. Wait for the retry interval before checking in again."
            );
        metrics.CheckedIn(result.IsAccepted);
        if (result.Unmet is { } unmet)
            metrics.Declined(unmet);
        return result;
    }

    private static string? Check(CheckInRequest request)
    {
        if (request.Protocol != ProtocolVersion)
            throw DeviceRejection.PlanOutdated(
                $"protocol: this server supports version {ProtocolVersion}, got {request.Protocol}."
            );
        if (request.WaitSeconds is < 0 or > MaxWaitSeconds)
            throw RequestException.Invalid(
                $"waitSeconds: expected 0 to {MaxWaitSeconds}, got {request.WaitSeconds}."
            );
        if (request.MemoryBytes < 0)
            throw RequestException.Invalid(
                $"memoryBytes: expected 0 or more, got {request.MemoryBytes}."
            );
        if (request.Operators?.Count > MaxOperators)
            throw RequestException.Invalid(
                $"operators: expected at most {MaxOperators:N0} names, got {request.Operators.Count:N0}."
            );
        return request.Job is null ? null : QueryReading.Name(request.Job, "federated job");
    }

    private void Require(TimeSpan wait, string message)
    {
        if (wait <= TimeSpan.Zero)
            return;
        metrics.CheckInLimited();
        throw DeviceRejection.TooMany(message, wait);
    }
}
