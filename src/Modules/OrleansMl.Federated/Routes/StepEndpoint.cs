using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using OrleansMl.Federated.Protocol;
using OrleansMl.Gateway;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Federated.Routes;

/// <summary>The steps of secure aggregation over HTTP.</summary>
internal sealed class StepEndpoint(
    DeviceTasks tasks,
    SecureStepRelay steps,
    IOptions<GatewayOptions> options
)
{
    /// <summary>Handles <c>PUT …/steps/STEP</c>.</summary>
    public async Task<IResult> SendAsync(string task, string step, HttpContext context)
    {
        // Authorize before reading the body.
        var call = DeviceCaller.CallOf(context);
        tasks.Require(task, call);
        using var message = await RequestBodies.ReadAsync(
            context,
            options.Value.MaxBodyBytes,
            nameof(GatewayOptions.MaxBodyBytes),
            BodyContent.Opaque
        );
        await steps.SendAsync(task, step, message.Memory, call);
        return Results.Ok();
    }

    /// <summary>Handles <c>GET …/steps/STEP</c>.</summary>
    public async Task<IResult> HandleAsync(string task, string step, HttpContext context) =>
        await steps.WaitAsync(task, step, DeviceCaller.CallOf(context)) is { } response
            ? Results.Bytes(response, "application/octet-stream")
            : JsonResults.Of(new StepPending(0), StatusCodes.Status202Accepted);
}
