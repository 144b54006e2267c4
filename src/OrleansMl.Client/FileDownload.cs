using System.Security.Cryptography;
using OrleansMl.Updates.Transfers;

namespace OrleansMl.Client;

/// <summary>Downloads to a temporary file next to the target, verifies it and moves it into place. The download restarts after a broken connection.</summary>
internal sealed class FileDownload(GatewayTransport transport, GatewayCall call, string path)
{
    private const int BufferBytes = 1 << 20;
    private readonly GatewayCall _call = call with { Streamed = true };

    /// <summary>Whether the response's ETag is the file's SHA-256. A file that is generated during the download has no checksum.</summary>
    public bool HasChecksum { get; init; } = true;

    public async Task<long> RunAsync(CancellationToken cancellationToken)
    {
        var partial = $"{path}.{CommandId.New(transport.Options.TimeProvider)}.partial";
        var length = 0L;
        try
        {
            await new StreamRetry(transport, _call.ToString()).ExecuteAsync(
                DownloadAsync,
                cancellationToken
            );
            File.Move(partial, path, overwrite: true);
            return length;
        }
        finally
        {
            File.Delete(partial);
        }

        async Task<string?> DownloadAsync()
        {
            using var response = await transport.SendAsync(_call, cancellationToken);
            (length, var hash, var failure) = await CopyAsync(response, partial, cancellationToken);
            if (failure is null && HasChecksum)
                Check(response, hash);
            return failure;
        }
    }

    private async Task<(long Bytes, string Hash, string? Failure)> CopyAsync(
        HttpResponseMessage response,
        string partial,
        CancellationToken cancellationToken
    )
    {
        await using var source = new IdleTimeoutStream(
            await response.Content.ReadAsStreamAsync(cancellationToken),
            transport.Options.StreamIdleTimeout,
            transport.Options.TimeProvider
        );
        await using var target = File.Create(partial, BufferBytes, FileOptions.Asynchronous);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[BufferBytes];
        var total = 0L;
        while (true)
        {
            int read;
            try
            {
                read = await source.ReadAsync(buffer, cancellationToken);
            }
            catch (Exception e) when (e is IOException or HttpRequestException)
            {
                // The caller reports this when it gives up. Errors writing the target are not caught here.
                return (total, "", e.Message);
            }
            if (read == 0)
                break;
            hash.AppendData(buffer, 0, read);
            await target.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
            total += read;
        }
        await target.FlushAsync(cancellationToken);
        return (total, Convert.ToHexStringLower(hash.GetHashAndReset()), null);
    }

    private void Check(HttpResponseMessage response, string hash)
    {
        var expected = response.Headers.ETag?.Tag.Trim('"');
        if (expected != hash)
            throw new OrleansMlException(
                response.StatusCode,
                OrleansMlErrorCodes.UnexpectedAnswer,
                $"The download failed verification. {_call} returned content with SHA-256 {hash}, expected {expected ?? "the same hash in an ETag header"}."
            );
    }
}
