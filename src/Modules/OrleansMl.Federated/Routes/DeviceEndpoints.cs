using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Artifacts;
using OrleansMl.Federated.Protocol;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Federated.Routes;

/// <summary>The devices' protocol, docs/reference/device-protocol.md. A prefix of its own, so that a proxy needs to expose nothing else.</summary>
internal static class DeviceEndpoints
{
    /// <summary>The prefix of all device routes.</summary>
    public const string Prefix = "/fl/v1";

    private const string Tensors = "application/octet-stream";

    public static void Map(IEndpointRouteBuilder routes)
    {
        // No API key is required, since devices have their own tokens.
        var devices = routes
            .MapGroup(Prefix)
            .WithTags("Federated devices")
            .IsOpen()
            .AddEndpointFilter(
                (invocation, next) =>
                    invocation
                        .HttpContext.RequestServices.GetRequiredService<DeviceAccess>()
                        .InvokeAsync(invocation, next)
            );
        devices
            .MapPost("/devices", (DeviceRegistrar registrar, HttpContext context) =>
                registrar.HandleAsync(context)
            )
            .WithMetadata(AllowAnonymousDevice.Metadata)
            .WithSummary("Register a device, or renew its token using its secret")
            .WithName("registerDevice")
            .Accepts<DeviceRegistration>("application/json")
            .Produces<DeviceRegistered>()
            .ProducesErrors(400, 401, 403);
        devices
            .MapPost("/check-in", (CheckInEndpoint checkIn, HttpContext context) =>
                checkIn.HandleAsync(context)
            )
            .WithMetadata(QuickEndpoint.Metadata)
            .WithSummary("Request a task")
            .WithName("checkIn")
            .Accepts<CheckInRequest>("application/json")
            .Produces<CheckInResponse>()
            .ProducesErrors(400, 401, 403, 429);
        MapForget(devices);
        MapJobs(devices.MapGroup("/jobs/{job}"));
        MapModels(devices.MapGroup("/models/{reference}"));
        var task = devices.MapGroup("/tasks/{task}");
        task.MapGet("/plan", (string task, WeightsEndpoint endpoint, HttpContext context) =>
                endpoint.PlanAsync(task, context)
            )
            .WithSummary("Get a task's specification again")
            .Produces<DevicePlan>()
            .ProducesErrors(401, 403, 409);
        task.MapMethods(
                "/weights",
                ["GET", "HEAD"],
                (string task, WeightsEndpoint endpoint, HttpContext context) =>
                    endpoint.WeightsAsync(task, context)
            )
            .WithSummary(
                "Download the base weights as safetensors. Supports range requests. With ?from=SHA256, the response may be a delta from weights that the device already has"
            )
            .TakesQuery("from", "The SHA-256 hash of the weights that the device already has.")
            .Produces<Stream>(StatusCodes.Status200OK, Tensors, WeightsEndpoint.DeltaType)
            .ProducesErrors(400, 401, 403, 409);
        task.MapMethods(
                "/update",
                ["HEAD"],
                (string task, UpdateEndpoint endpoint, HttpContext context) =>
                    endpoint.Describe(task, context)
            )
            .WithSummary("Get the upload progress of an update")
            .Produces(StatusCodes.Status200OK);
        task.MapGet(
                "/steps/{step}",
                (string task, string step, StepEndpoint endpoint, HttpContext context) =>
                    endpoint.HandleAsync(task, step, context)
            )
            .WithSummary("Get a device's input for a step of secure aggregation")
            .Produces<Stream>(StatusCodes.Status200OK, Tensors)
            .Produces<StepPending>(StatusCodes.Status202Accepted)
            .ProducesErrors(401, 403, 409);
        task.MapPut(
                "/steps/{step}",
                (string task, string step, StepEndpoint endpoint, HttpContext context) =>
                    endpoint.SendAsync(task, step, context)
            )
            .WithSummary("Send a device's message for a step of secure aggregation")
            .Produces(StatusCodes.Status200OK)
            .Accepts<Stream>(Tensors, "*/*")
            .ProducesErrors(401, 403, 409, 422);
        task.MapPut("/update", (string task, UpdateEndpoint endpoint, HttpContext context) =>
                endpoint.TakeAsync(task, context)
            )
            .WithSummary("Upload an update, whole or in chunks")
            .TakesQuery("sha256", "The whole update's SHA-256.", isRequired: true)
            .Accepts<Stream>(Tensors, "*/*")
            .Produces<UpdateResponse>()
            .Produces<PartReceived>(StatusCodes.Status202Accepted)
            .ProducesErrors(401, 403, 409, 413, 416, 422);
    }

    // The handler checks the token itself, because a barred device may ask to be forgotten too.
    private static void MapForget(RouteGroupBuilder devices) =>
        devices
            .MapPost("/forget", async (DeviceAccess access, HttpContext context) =>
                JsonResults.Of(
                    new DeviceForgotten { Warning = await access.ForgetCallerAsync(context) }
                )
            )
            .WithMetadata(AllowAnonymousDevice.Metadata)
            .WithSummary("Erase the calling device's labels, history and updates, and keep it out")
            .WithName("forgetDevice")
            .TakesNoBody()
            .Produces<DeviceForgotten>()
            .ProducesErrors(401);

    private static void MapJobs(RouteGroupBuilder jobs)
    {
        jobs.MapGet("/model", async (string job, DeviceModels models, HttpContext context) =>
                Uncached(await models.GetModelAsync(job, DeviceCaller.CallOf(context)), context)
            )
            .WithSummary("Get a job's current model, also after the job has ended")
            .WithName("getDeviceModel")
            .Produces<CurrentModel>()
            .ProducesErrors(400, 401, 403, 404, 409, 503);
        jobs.MapGet(
                "/files/{sha256}",
                (string job, string sha256, DeviceModels models, HttpContext context) =>
                    SendFileAsync(job, sha256, models, context)
            )
            .WithSummary(
                "Download a job's manifest, graphs, frozen weights or current weights. Supports range requests"
            )
            .WithName("getDeviceFile")
            .Produces<Stream>(StatusCodes.Status200OK, Tensors)
            .ProducesErrors(400, 401, 403, 404);
    }

    private static void MapModels(RouteGroupBuilder aliases)
    {
        aliases
            .MapGet("", async (string reference, DeviceModels models, HttpContext context) =>
                Uncached(
                    await models.GetAliasedAsync(reference, DeviceCaller.CallOf(context)),
                    context
                )
            )
            .WithSummary("Get the device's version of MODEL@ALIAS, and the model's current job")
            .WithName("getPublishedModel")
            .Produces<AliasedModel>()
            .ProducesErrors(400, 401, 403, 404, 503);
        aliases
            .MapGet("/files/{sha256}", SendFileAsync)
            .WithSummary("Download a file of the device's version. Supports range requests")
            .WithName("getPublishedFile")
            .Produces<Stream>(StatusCodes.Status200OK, Tensors)
            .ProducesErrors(400, 401, 403, 404);
    }

    private static IResult Uncached<T>(T model, HttpContext context)
    {
        context.Response.Headers.CacheControl = "no-store";
        return JsonResults.Of(model);
    }

    private static async Task<IResult> SendFileAsync(
        string reference,
        string sha256,
        DeviceModels models,
        HttpContext context
    ) =>
        await ArtifactDownload.SendAsync(
            await models.RequireFileAsync(reference, sha256, DeviceCaller.CallOf(context)),
            fileName: null,
            context.RequestServices.GetRequiredService<ILocalArtifacts>(),
            context
        );

    private static void ProducesErrors(
        this RouteHandlerBuilder route,
        params ReadOnlySpan<int> statuses
    )
    {
        foreach (var status in statuses)
            route.Produces<ApiError>(status);
    }
}
