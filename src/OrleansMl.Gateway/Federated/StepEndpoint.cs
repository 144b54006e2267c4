using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Devices;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Federated.Selection;

namespace OrleansMl.Gateway.Federated;

/// <summary>Relays secure aggregation messages in both directions.</summary>
internal sealed class StepEndpoint(
    DeviceTasks tasks,
    DeviceSelector selector,
    IEnumerable<ISecureSteps> steps,
    IOptions<GatewayOptions> options
)
{
    /// <summary>Handles <c>PUT …/steps/STEP</c>.</summary>
    public async Task<IResult> SendAsync(string task, string step, HttpContext context)
    {
        // Authorize before reading the body.
        tasks.Require(task, context);
        using var message = await RequestBodies.ReadAsync(
            context,
            options.Value.MaxBodyBytes,
            nameof(GatewayOptions.MaxBodyBytes)
        );
        await SendAsync(task, step, message.Memory, context);
        return Results.Ok();
    }

    /// <summary>Relays a device's message.</summary>
    /// <exception cref="DeviceRejection">It was not taken.</exception>
    public async Task SendAsync(
        string task,
        string step,
        ReadOnlyMemory<byte> message,
        HttpContext context
    )
    {
        var claims = await RequireAsync(task, step, SecureStepNames.Sent, context);
        var response = await Steps.SendAsync(claims, step, message, context.RequestAborted);
        if (response.Refusal is { } rejection)
            throw DeviceRejection.OfUpdate(
                rejection,
                response.Error ?? rejection,
                selector.GetRetryDelay(claims)
            );
    }

    /// <summary>Handles <c>GET …/steps/STEP</c>.</summary>
    public async Task<IResult> HandleAsync(string task, string step, HttpContext context) =>
        await WaitAsync(task, step, context) is { } response
            ? Results.Bytes(response, "application/octet-stream")
            : JsonResults.Of(new StepPending(0), StatusCodes.Status202Accepted);

    /// <summary>Waits for a device's input to a step; returns null if the previous step is still open.</summary>
    public async Task<ReadOnlyMemory<byte>?> WaitAsync(
        string task,
        string step,
        HttpContext context
    )
    {
        var claims = await RequireAsync(task, step, SecureStepNames.Answered, context);
        return await Steps.WaitAsync(claims, step, context.RequestAborted);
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
        HttpContext context
    )
    {
        var claims = tasks.Require(task, context);
        if (!known.Contains(step))
            throw RequestException.Invalid(
                $"step: expected one of {string.Join(", ", known)}, got '{step}'."
            );

        var round = await tasks.RequireRoundAsync(claims, context);
        return round.Plan.Secure is not null
            ? claims
            : throw RequestException.Invalid(
                $"Round {claims.Round} of '{claims.Job}' does not use secure aggregation. Send only the update."
            );
    }
}
