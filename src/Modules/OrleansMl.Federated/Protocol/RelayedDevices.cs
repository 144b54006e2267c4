using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Artifacts;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Routes;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Federated.Protocol;

/// <summary>The device protocol for grain calls. Shares its implementation, limits and errors with the HTTP endpoints.</summary>
internal sealed class RelayedDevices(
    DeviceAccess access,
    DeviceCheckIns checkIns,
    DeviceTasks tasks,
    UpdateReceiver updates,
    UpdateSpool spool,
    SecureStepRelay steps,
    DeviceModels models,
    ILocalArtifacts artifacts,
    FederatedMetrics metrics,
    TimeProvider time
) : IRelayedDevices
{
    /// <summary>A longer wait would approach the timeout of grain calls.</summary>
    private const int MaxWaitSeconds = 15;

    public Task<CheckInResponse> CheckInAsync(
        DeviceClaims device,
        CheckInRequest request,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            device,
            async call =>
            {
                var result = await checkIns.SelectAsync(
                    request with
                    {
                        WaitSeconds = Math.Min(request.WaitSeconds, MaxWaitSeconds),
                    },
                    call
                );
                if (!result.IsAccepted)
                    return new CheckInResponse
                    {
                        RetryAfterSeconds = result.RetryAfterSeconds,
                        Reason = result.Reason,
                    };

                CheckInResponse task = result.Round.ToTask(
                    tasks.Issue(result.Round, device.Number),
                    device.Number,
                    time.GetUtcNow()
                );
                return task with { Device = device.Number };
            },
            cancellationToken
        );

    public Task<CurrentModel> GetModelAsync(
        DeviceClaims device,
        string job,
        CancellationToken cancellationToken
    ) => RunAsync(device, call => models.GetModelAsync(job, call), cancellationToken);

    public Task<AliasedModel> GetAliasedModelAsync(
        DeviceClaims device,
        string reference,
        CancellationToken cancellationToken
    ) => RunAsync(device, call => models.GetAliasedAsync(reference, call), cancellationToken);

    public Task<FileChunk> ReadFileAsync(
        DeviceClaims device,
        string job,
        ArtifactId file,
        long offset,
        int count,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            device,
            async call =>
                await ReadAsync(
                    await models.RequireFileAsync(job, file.Hex, call),
                    offset,
                    count,
                    cancellationToken
                ),
            cancellationToken
        );

    public Task<DevicePlan> GetPlanAsync(
        DeviceClaims device,
        string task,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            device,
            async call => (await tasks.RequireRoundAsync(tasks.Require(task, call), call)).Plan,
            cancellationToken
        );

    public Task<FileChunk> ReadWeightsAsync(
        DeviceClaims device,
        string task,
        long offset,
        int count,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            device,
            async call =>
            {
                var round = await tasks.RequireBaseAsync(task, call);
                var chunk = await ReadAsync(round.Base, offset, count, cancellationToken);
                metrics.Sent(round, device.Number, chunk.Content.Length);
                return chunk;
            },
            cancellationToken
        );

    public Task<UpdateUpload> SubmitUpdateAsync(
        DeviceClaims device,
        string task,
        UpdatePart chunk,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            device,
            async call =>
            {
                var claims = tasks.Require(task, call);
                RequireChunk(chunk.Offset, chunk.Content.Length);
                if (chunk.Offset > chunk.TotalBytes - chunk.Content.Length)
                    throw RequestException.Invalid(
                        $"The chunk of {chunk.Content.Length} bytes at offset {chunk.Offset} ends beyond the update's {chunk.TotalBytes} bytes."
                    );
                if (chunk.Offset == 0 && spool.Find(claims, chunk.Sha256) is { } earlier)
                    spool.Drop(earlier);

                await using var body = new MemoryStream(chunk.Content.ToArray(), writable: false);
                var from = chunk.Content.Length == chunk.TotalBytes ? (long?)null : chunk.Offset;
                var progress = await updates.TakeAsync(
                    claims,
                    chunk.Sha256,
                    chunk.TotalBytes,
                    from,
                    body,
                    call
                );
                return new UpdateUpload
                {
                    Received = progress.Received,
                    Round = progress.Answer?.Round,
                };
            },
            cancellationToken
        );

    public Task<long> GetReceivedAsync(
        DeviceClaims device,
        string task,
        ArtifactId sha256,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            device,
            call => Task.FromResult(updates.ReceivedOf(tasks.Require(task, call), sha256)),
            cancellationToken
        );

    public Task SendStepAsync(
        DeviceClaims device,
        string task,
        string step,
        ReadOnlyMemory<byte> message,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            device,
            async call =>
            {
                RequireChunk(0, message.Length);
                await steps.SendAsync(task, step, message, call);
                return true;
            },
            cancellationToken
        );

    public Task<byte[]?> WaitStepAsync(
        DeviceClaims device,
        string task,
        string step,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            device,
            async call => (await steps.WaitAsync(task, step, call))?.ToArray(),
            cancellationToken
        );

    private static void RequireChunk(long offset, int count)
    {
        if (offset < 0 || count is < 0 or > IFederatedClientGrain.MaxChunkBytes)
            throw RequestException.Invalid(
                $"Expected an offset of 0 or more and at most {IFederatedClientGrain.MaxChunkBytes} bytes, got {count} bytes at offset {offset}."
            );
    }

    private async Task<FileChunk> ReadAsync(
        ArtifactId artifact,
        long offset,
        int count,
        CancellationToken cancellationToken
    )
    {
        RequireChunk(offset, count);
        using var lease = await artifacts.AcquireAsync(artifact, cancellationToken);
        await using var file = File.OpenRead(lease.Path);

        var content = new byte[Math.Clamp(file.Length - offset, 0, count)];
        file.Position = Math.Min(offset, file.Length);
        await file.ReadExactlyAsync(content, cancellationToken);
        return new FileChunk { Content = content, TotalBytes = file.Length };
    }

    /// <summary>Runs a request as the device, and throws only exceptions that can reach a caller on another silo.</summary>
    private async Task<T> RunAsync<T>(
        DeviceClaims device,
        Func<DeviceCall, Task<T>> handle,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await access.AdmitAsync(device, cancellationToken);
            return await handle(new DeviceCall(device, cancellationToken));
        }
        catch (Exception error) when (!IsContract(error))
        {
            throw ToContract(error);
        }
    }

    private static bool IsContract(Exception error) =>
        error
            is OperationCanceledException
                or InvalidInputException
                or NotFoundException
                or ConflictException
                or OverloadedException
        && error is not ArtifactNotFoundException;

    private static Exception ToContract(Exception error) =>
        error switch
        {
            DeviceRejection e => new DeviceRejectedException(e.Message)
            {
                Status = e.Status,
                Code = e.Code,
                Reason = e.Reason,
                RetryAfter = e.RetryAfter,
            },
            RequestException e => new DeviceRejectedException(e.Message)
            {
                Status = e.Status,
                Code = e.Code,
                RetryAfter = e.RetryAfter,
            },
            ArtifactNotFoundException => new NotFoundException(error.Message),
            _ => new UnavailableException(error.Message)
            {
                RetryAfter = (error as UnavailableException)?.RetryAfter,
            },
        };
}
