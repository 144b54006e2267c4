using System.Buffers;
using System.Security.Cryptography;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Federated.Protocol;

/// <summary>A request's exclusive right to write a partial update, held until disposal.</summary>
internal sealed class UpdateWriteLock(PartialUpdate update, DeviceCall call) : IDisposable
{
    private const int BufferBytes = 128 * 1024;
    private readonly TaskCompletionSource _ended = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly Lock _gate = new();

    /// <summary>Appends the body. Bytes received before a disconnect are kept.</summary>
    public async Task AppendAsync(Stream body)
    {
        // Keep the file open only while receiving, since many updates may be pending.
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
            while ((read = await body.ReadAsync(buffer, call.Aborted)) > 0)
            {
                if (update.Received + read > update.Total)
                    throw RequestException.Invalid(
                        $"Received more than the declared size of {update.Total} bytes."
                    );
                // Write at an explicit offset to overwrite any partial write.
                await RandomAccess.WriteAsync(
                    file,
                    buffer.AsMemory(0, read),
                    update.Received,
                    call.Aborted
                );
                update.Received += read;
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>Hashes the received bytes.</summary>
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
        return ArtifactId.FromDigest(await SHA256.HashDataAsync(file, call.Aborted));
    }

    /// <summary>Aborts the request's connection and waits until it stops writing.</summary>
    public Task EndAsync()
    {
        lock (_gate)
        {
            // Once ended, the connection may serve another request.
            if (!_ended.Task.IsCompleted)
                call.Disconnect?.Invoke();
        }
        return _ended.Task;
    }

    public void Dispose()
    {
        lock (_gate)
            _ended.TrySetResult();
    }
}
