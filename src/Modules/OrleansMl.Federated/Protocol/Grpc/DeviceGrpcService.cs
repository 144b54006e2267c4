using System.Globalization;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Artifacts;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Routes;
using OrleansMl.Gateway.Federated.Grpc.Protocol;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.Grpc;

namespace OrleansMl.Federated.Protocol.Grpc;

/// <summary>The device protocol over gRPC. Shares its implementation, responses and errors with the HTTP endpoints.</summary>
[BindServiceMethod(typeof(DeviceGrpcService), nameof(Bind))]
internal sealed class DeviceGrpcService(
    DeviceAccess access,
    DeviceRegistrar registrar,
    DeviceCheckIns checkIns,
    DeviceTasks tasks,
    UpdateReceiver updates,
    SecureStepRelay steps,
    DeviceModels models,
    ILocalArtifacts artifacts,
    WeightsDeltas deltas,
    FederatedMetrics metrics,
    GrpcErrors errors,
    TimeProvider time
) : DeviceService.DeviceServiceBase
{
    public static void Bind(ServiceBinderBase binder, DeviceService.DeviceServiceBase service) =>
        DeviceService.BindService(new ListLimitBinder(binder), service);

    /// <summary>The path prefix of all the service's methods.</summary>
    public const string Path = "/oml.federated.v1.DeviceService";

    private const string ReasonTrailer = "error-reason";
    private const string ProtoFile = "federated.proto";
    private const int ChunkBytes = 1 << 20;

    /// <summary>Maps this service.</summary>
    public static void MapService(IEndpointRouteBuilder routes) =>
        routes
            .MapGrpcService<DeviceGrpcService>()
            .IsOpen()
            .Add(GrpcErrors.ReportUnreadableMessages);

    /// <summary>Maps the download of the protocol definition.</summary>
    public static void MapProto(IEndpointRouteBuilder routes)
    {
        routes
            .MapGet($"/proto/{ProtoFile}", () =>
                Results.Stream(
                    typeof(DeviceGrpcService).Assembly.GetManifestResourceStream(ProtoFile)!,
                    "text/plain; charset=utf-8"
                )
            )
            .WithTags("Federated devices")
            .IsOpen()
            .WithSummary("Download the device protocol definition for gRPC clients")
            .WithName("getDeviceProto")
            .Produces<string>(StatusCodes.Status200OK, "text/plain");
    }

    public override Task<RegisterReply> Register(
        RegisterRequest request,
        ServerCallContext context
    ) => RunAsync(context, isOpen: true, async http =>
        {
            var device = await registrar.RegisterAsync(
                new DeviceRegistration
                {
                    Secret = request.Secret,
                    Rejoin = request.Rejoin,
                    Labels = new Dictionary<string, string>(request.Labels),
                    Attestation = request.Attestation.Length > 0 ? request.Attestation : null,
                },
                http
            );
            return new RegisterReply
            {
                Device = device.Device,
                Token = device.Token,
                ExpiresInSeconds = (device.ExpiresAt - time.GetUtcNow()).TotalSeconds,
            };
        });

    public override Task<ForgetReply> Forget(ForgetRequest request, ServerCallContext context) =>
        RunAsync(context, isOpen: true, async http =>
        {
            if (await access.ForgetCallerAsync(http) is { } warning)
                context.ResponseTrailers.Add("forget-warning", warning);
            return new ForgetReply();
        });

    public override Task<CheckInReply> CheckIn(CheckInCall request, ServerCallContext context) =>
        RunAsync(context, async call =>
        {
            var response = await checkIns.SelectAsync(
                new CheckInRequest
                {
                    Job = request.Job.Length > 0 ? request.Job : null,
                    Capabilities = request.Capabilities,
                    WaitSeconds = request.WaitSeconds,
                    Declined =
                        request.DeclinedReason.Length == 0
                            ? null
                            : new()
                            {
                                Reason = request.DeclinedReason,
                                Column = request.DeclinedColumn,
                            },
                    MemoryBytes = request.MemoryBytes == 0 ? null : request.MemoryBytes,
                    Operators = request.Operators.Count == 0 ? null : request.Operators,
                },
                call
            );
            if (!response.IsAccepted)
                return new CheckInReply
                {
                    RetryAfterSeconds = response.RetryAfterSeconds,
                    Reason = response.Reason,
                };
            var round = response.Round;
            var device = call.Device.Number;
            return new CheckInReply
            {
                Task = tasks.Issue(round, device),
                Job = round.Job,
                Round = round.Round,
                Plan = JsonSerializer.Serialize(round.Plan, ContractsJson.Options),
                BaseSha256 = round.Base.Hex,
                BaseBytes = round.BaseBytes,
                RemainingSeconds = (round.Deadline - time.GetUtcNow()).TotalSeconds,
                Group = round.Plan.Secure is null ? "" : SecureStepNames.GroupOf(round, device),
            };
        });

    public override Task GetWeights(
        WeightsRequest request,
        IServerStreamWriter<Chunk> responseStream,
        ServerCallContext context
    ) => RunAsync(context, async call =>
        {
            var round = await tasks.RequireBaseAsync(request.Task, call);
            if (
                request.Offset < 0
                || request.Offset > (request.From.Length > 0 ? 0 : round.BaseBytes)
            )
                throw RequestException.Invalid(
                    $"offset: expected 0 to {round.BaseBytes} (the size of the weights), got {request.Offset}. If 'from' is set, the offset must be 0."
                );
            if (
                request.From.Length > 0
                && await deltas.FindAsync(round, request.From, call.Aborted) is { } delta
                && delta.TryOpen() is { } difference
            )
            {
                await using (difference)
                {
                    await SendAsync(difference, responseStream, call.Aborted);
                    metrics.Sent(round, call.Device.Number, difference.Length);
                }
                return true;
            }
            using var lease = await artifacts.AcquireAsync(round.Base, call.Aborted);
            await using var file = File.OpenRead(lease.Path);
            file.Position = request.Offset;
            await SendAsync(file, responseStream, call.Aborted);
            metrics.Sent(round, call.Device.Number, round.BaseBytes - request.Offset);
            return true;
        });

    public override Task<ModelReply> GetModel(ModelRequest request, ServerCallContext context) =>
        RunAsync(context, async call => new ModelReply
        {
            Model = JsonSerializer.Serialize<object>(
                DeviceModels.NamesAlias(request.Job)
                    ? await models.GetAliasedAsync(request.Job, call)
                    : await models.GetModelAsync(request.Job, call),
                ContractsJson.Options
            ),
        });

    public override Task GetFile(
        FileRequest request,
        IServerStreamWriter<Chunk> responseStream,
        ServerCallContext context
    ) => RunAsync(context, async call =>
        {
            var id = await models.RequireFileAsync(request.Job, request.Sha256, call);
            using var lease = await artifacts.AcquireAsync(id, call.Aborted);
            await using var file = File.OpenRead(lease.Path);
            if (request.Offset < 0 || request.Offset > file.Length)
                throw RequestException.Invalid(
                    $"offset: expected 0 to {file.Length} (the size of the file), got {request.Offset}."
                );

            file.Position = request.Offset;
            await SendAsync(file, responseStream, call.Aborted);
            return true;
        });

    public override Task<UpdateReply> PutUpdate(
        IAsyncStreamReader<UpdateChunk> requestStream,
        ServerCallContext context
    )
    {
        // The update has limits of its own.
        RequestBodies.LiftServerLimit(context.GetHttpContext());
        return RunAsync(context, async call =>
        {
            if (!await requestStream.MoveNext(call.Aborted))
                throw RequestException.Invalid(
                    "No message was received. Expected a message that names the task and contains the update's hash, size and data."
                );
            var first = requestStream.Current;
            if (!ArtifactId.TryParse(first.Sha256, null, out var content))
                throw RequestException.Invalid(
                    $"sha256: expected 64 lower-case hexadecimal digits, got '{first.Sha256}'."
                );
            await using var body = new ChunkStream(requestStream);
            var progress = await updates.TakeAsync(
                tasks.Require(first.Task, call),
                content,
                first.Bytes,
                from: null,
                body,
                call
            );
            return progress.Answer is { } response
                ? new UpdateReply { Round = response.Round }
                : throw RequestException.Invalid(
                    $"The update is incomplete: received {progress.Received} of {first.Bytes} bytes."
                );
        });
    }

    public override Task<StepReply> PutStep(StepMessage request, ServerCallContext context) =>
        RunAsync(context, async call =>
        {
            await steps.SendAsync(request.Task, request.Step, request.Data.Memory, call);
            return new StepReply();
        });

    public override Task<StepAnswer> GetStep(StepRequest request, ServerCallContext context) =>
        RunAsync(context, async call =>
            await steps.WaitAsync(request.Task, request.Step, call) is { } response
                ? new StepAnswer { Data = UnsafeByteOperations.UnsafeWrap(response) }
                : new StepAnswer { Pending = true }
        );

    private Task<T> RunAsync<T>(ServerCallContext call, Func<DeviceCall, Task<T>> run) =>
        RunAsync(call, isOpen: false, http => run(DeviceCaller.CallOf(http)));

    private async Task<T> RunAsync<T>(
        ServerCallContext call,
        bool isOpen,
        Func<HttpContext, Task<T>> run
    )
    {
        var context = call.GetHttpContext();
        try
        {
            await access.AdmitAsync(context, isOpen);
            return await run(context);
        }
        catch (DeviceRejection rejection)
        {
            throw Describe(rejection);
        }
        catch (Exception error)
        {
            throw errors.Describe(error, call);
        }
    }

    private static RpcException Describe(DeviceRejection rejection)
    {
        var trailers = new Metadata { { GrpcErrors.CodeTrailer, rejection.Code } };
        if (rejection.Reason is { } reason)
            trailers.Add(ReasonTrailer, reason);
        if (rejection.RetryAfter is { } wait)
            trailers.Add(
                GrpcErrors.RetryTrailer,
                Math.Max(1, Math.Ceiling(wait.TotalSeconds)).ToString(CultureInfo.InvariantCulture)
            );
        return new RpcException(
            new Status(GrpcErrors.StatusOf(rejection.Status), rejection.Message),
            trailers
        );
    }

    private static async Task SendAsync(
        Stream file,
        IServerStreamWriter<Chunk> into,
        CancellationToken cancellationToken
    )
    {
        var buffer = new byte[ChunkBytes];
        int read;
        while (
            (
                read = await file.ReadAtLeastAsync(
                    buffer,
                    buffer.Length,
                    throwOnEndOfStream: false,
                    cancellationToken
                )
            ) > 0
        )
            // The write completes before the buffer is reused.
            await into.WriteAsync(
                new Chunk { Data = UnsafeByteOperations.UnsafeWrap(buffer.AsMemory(0, read)) },
                cancellationToken
            );
    }
}
