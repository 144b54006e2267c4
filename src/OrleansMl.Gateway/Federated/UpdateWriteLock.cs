using System.Buffers;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Federated;

/// <summary>A request's right to write an update that comes in parts, until this is disposed.</summary>
internal sealed class UpdateWriteLock(PartialUpdate update, HttpContext context) : IDisposable
{
    private const int BufferBytes = 128 * 1024;
    private readonly TaskCompletionSource _ended = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly Lock _gate = new();

    /// <summary>Adds what the body has. What came before a connection broke stays.</summary>
    public async Task AppendAsync(Stream body)
    {
        // Open while bytes come alone: many updates may wait for their rest.
        using var file = File.OpenHandle(
            update.Path,
            FileMode.OpenOrCreate,
            FileAccess.Write,
            FileShare.Read,
            FileOptions.Asynchronous
        );
        var buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        try
        {
            int read;
            while ((read = await body.ReadAsync(buffer, context.RequestAborted)) > 0)
            {
                if (update.Received + read > update.Total)
                    throw RequestException.Invalid(
                        $"Received more than the declared size of {update.Total} bytes."
                    );
                // At its place: a write that failed in the middle is written over.
                await RandomAccess.WriteAsync(
                    file,
                    buffer.AsMemory(0, read),
                    update.Received,
                    context.RequestAborted
                );
                update.Received += read;
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>The hash of what came.</summary>
    public async Task<ArtifactId> HashAsync()
    {
        await using var file = new FileStream(
            update.Path,
            new FileStreamOptions
            {
                Options = FileOptions.Asynchronous | FileOptions.SequentialScan,
                BufferSize = 0,
            }
        );
        return ArtifactId.FromDigest(await SHA256.HashDataAsync(file, context.RequestAborted));
    }

    /// <summary>Breaks the request's connection, and waits until it writes no more.</summary>
    public Task EndAsync()
    {
        lock (_gate)
        {
            // Once ended, the connection may serve another request.
            if (!_ended.Task.IsCompleted)
                context.Abort();
        }
        return _ended.Task;
    }

    public void Dispose()
    {
        lock (_gate)
            _ended.TrySetResult();
    }
}
