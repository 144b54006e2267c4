using System.Buffers;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Routes;
using OrleansMl.Federated.Selection;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Federated.Protocol;

/// <summary>Receives updates, buffering small ones in memory and large or partial ones on disk. Acceptance is durable before it is acknowledged.</summary>
internal sealed class UpdateReceiver(
    DeviceTasks tasks,
    DeviceSelector selector,
    IUpdateIntake intake,
    UpdateSpool spool,
    FederatedMetrics metrics,
    IOptions<DeviceOptions> options
)
{
    // A larger body goes to disk.
    private const int MaxMemory = 8 << 20;

    // Allowance for names, shapes and metadata.
    private const long MaxHeader = 1 << 20;

    /// <summary>Returns the bytes received of a partial update.</summary>
    /// <exception cref="DeviceRejection">The rest would come too late.</exception>
    public long ReceivedOf(in TaskClaims task, ArtifactId content)
    {
        if (selector.FindAcceptedUpdate(task)?.Content != content)
            tasks.RequireOpen(task);
        return spool.Find(task, content)?.Received ?? 0;
    }

    /// <summary>Receives a whole or partial update.</summary>
    /// <param name="content">The declared hash of the whole update.</param>
    /// <param name="total">The size of the whole update in bytes.</param>
    /// <param name="from">The body's offset in the update; null if the body is the whole update.</param>
    /// <exception cref="DeviceRejection">It doesn't count.</exception>
    public async Task<UpdateProgress> TakeAsync(
        TaskClaims task,
        ArtifactId content,
        long total,
        long? from,
        Stream body,
        DeviceCall call
    )
    {
        // The response to an earlier upload may have been lost; there is no need to read the body again.
        if (selector.FindAcceptedUpdate(task) is { } accepted && accepted.Content == content)
            return new UpdateProgress(new UpdateResponse { Round = accepted.Round }, total);
        // For a small update, the ledger reports whether it was accepted before the round closed. A large one is not read just for that.
        if (total > MaxMemory)
            tasks.RequireOpen(task);
        RequireSize(task, total);
        return from is null && total <= MaxMemory
            ? new UpdateProgress(await TakeWholeAsync(task, content, (int)total, body, call), total)
            : await TakePartAsync(task, content, total, from, body, call);
    }

    private async Task<UpdateResponse> TakeWholeAsync(
        TaskClaims task,
        ArtifactId announced,
        int length,
        Stream body,
        DeviceCall call
    )
    {
        var buffer = ArrayPool<byte>.Shared.Rent(length);
        try
        {
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            for (var read = 0; read < length; )
            {
                var count = await body.ReadAsync(
                    buffer.AsMemory(read, length - read),
                    call.Aborted
                );
                if (count == 0)
                    throw RequestException.Invalid(
                        $"The request body is incomplete: received {read} of {length} bytes."
                    );
                hash.AppendData(buffer, read, count);
                read += count;
            }
            metrics.RecordBytesReceived(task, length);
            return await SubmitAsync(
                task,
                announced,
                new UpdateBody
                {
                    Content = ArtifactId.FromDigest(hash.GetHashAndReset()),
                    Bytes = length,
                    Data = buffer.AsMemory(0, length),
                },
                call
            );
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private async Task<UpdateProgress> TakePartAsync(
        TaskClaims task,
        ArtifactId announced,
        long total,
        long? from,
        Stream body,
        DeviceCall call
    )
    {
        while (true)
        {
            var update = spool.Open(task, announced, total);
            using var turn = await update.TakeOverAsync(call);
            // The previous request completed in the meantime.
            if (update.IsDropped)
                continue;
            if (from is null)
                update.Received = 0;
            else if (from != update.Received)
                return new UpdateProgress(null, update.Received, IsOutOfPlace: true);
            var before = update.Received;
            try
            {
                await turn.AppendAsync(body);
            }
            finally
            {
                metrics.RecordBytesReceived(task, update.Received - before);
            }
            return new UpdateProgress(
                update.Received == total ? await SubmitAsync(task, update, turn, call) : null,
                update.Received
            );
        }
    }

    // Deletes the update afterwards, unless the cluster is unavailable; the device can then retry without resending it.
    private async Task<UpdateResponse> SubmitAsync(
        TaskClaims task,
        PartialUpdate update,
        UpdateWriteLock turn,
        DeviceCall call
    )
    {
        try
        {
            var response = await SubmitAsync(
                task,
                update.Content,
                new UpdateBody
                {
                    Content = await turn.HashAsync(),
                    Bytes = update.Total,
                    File = update.Path,
                },
                call
            );
            spool.Drop(update);
            return response;
        }
        catch (DeviceRejection)
        {
            spool.Drop(update);
            throw;
        }
    }

    private async Task<UpdateResponse> SubmitAsync(
        TaskClaims task,
        ArtifactId announced,
        UpdateBody body,
        DeviceCall call
    )
    {
        if (body.Content != announced)
            throw Reject(
                task,
                UpdateRefusals.Checksum,
                $"Checksum mismatch: the body's SHA-256 is {body.Content}, expected {announced}. Send the update again.",
                body.Bytes
            );
        var round = selector.Find(task.Job, task.Round);
        if (round is not null)
            metrics.Reached(round, task.Device, DeviceStep.Sent);
        var response = await intake.SubmitAsync(task, body, call.Aborted);
        if (response.Refusal is { } rejection)
            throw Reject(task, rejection, response.Error ?? rejection, body.Bytes);
        selector.Finish(task, new AcceptedUpdate(announced, response.Round));
        metrics.Received(refusal: null, body.Bytes);
        if (round is not null)
            metrics.Reached(round, task.Device, DeviceStep.Update);
        return response;
    }

    private DeviceRejection Reject(in TaskClaims task, string refusal, string message, long bytes)
    {
        metrics.Received(refusal, bytes);
        return DeviceRejection.OfUpdate(refusal, message, selector.GetRetryDelay(task));
    }

    private void RequireSize(in TaskClaims task, long total)
    {
        if (total == 0)
            throw RequestException.Invalid("The body is empty: expected a safetensors file.");
        var limit = options.Value.MaxUpdateBytes;
        // Control variates or sparse indices can double an update's size.
        if (selector.Find(task.Job, task.Round) is { } round)
            limit = Math.Min(
                limit,
                (round.Plan.Measure?.Length * (long)sizeof(long) ?? 2 * round.BaseBytes) + MaxHeader
            );
        if (total > limit)
            throw new DeviceRejection(
                StatusCodes.Status413PayloadTooLarge,
                ErrorCodes.BodyTooLarge,
                $"Expected an update of at most {limit} bytes for round {task.Round} of '{task.Job}', got {total}."
            );
    }
}
