using OrleansMl.Contracts;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Routes;
using OrleansMl.Federated.Selection;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Federated.Protocol;

/// <summary>Relays secure aggregation messages in both directions.</summary>
internal sealed class SecureStepRelay(
    DeviceTasks tasks,
    DeviceSelector selector,
    IEnumerable<ISecureSteps> steps
)
{
    /// <summary>Relays a device's message.</summary>
    /// <exception cref="DeviceRejection">It was not taken.</exception>
    public async Task SendAsync(
        string task,
        string step,
        ReadOnlyMemory<byte> message,
        DeviceCall call
    )
    {
        var claims = await RequireAsync(task, step, SecureStepNames.Sent, call);
        var response = await Steps.SendAsync(claims, step, message, call.Aborted);
        if (response.Refusal is { } rejection)
            throw DeviceRejection.OfUpdate(
                rejection,
                response.Error ?? rejection,
                selector.GetRetryDelay(claims)
            );
    }

    /// <summary>Waits for a device's input to a step; returns null if the previous step is still open.</summary>
    public async Task<ReadOnlyMemory<byte>?> WaitAsync(string task, string step, DeviceCall call)
    {
        var claims = await RequireAsync(task, step, SecureStepNames.Answered, call);
        return await Steps.WaitAsync(claims, step, call.Aborted);
    }

    private ISecureSteps Steps =>
        steps.LastOrDefault()
        ?? throw new UnavailableException(
            "This silo does not participate in secure aggregation. Try another silo."
        );

    private async ValueTask<TaskClaims> RequireAsync(
        string task,
        string step,
        IReadOnlyList<string> known,
        DeviceCall call
    )
    {
        var claims = tasks.Require(task, call);
        if (!known.Contains(step))
            throw RequestException.Invalid(
                $"step: expected one of {string.Join(", ", known)}, got '{step}'."
            );

        var round = await tasks.RequireRoundAsync(claims, call);
        return round.Plan.Secure is not null
            ? claims
            : throw RequestException.Invalid(
                $"Round {claims.Round} of '{claims.Job}' does not use secure aggregation. Send only the update."
            );
    }
}
