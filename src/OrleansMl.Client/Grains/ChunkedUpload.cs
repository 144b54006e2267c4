using System.Buffers;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Grains;

/// <summary>Uploads one file in full chunks. The same bytes always give the same chunks, so a repeated import is recognized.</summary>
internal sealed class ChunkedUpload(
    Func<ReadOnlyMemory<byte>, CancellationToken, Task<ArtifactId>> upload,
    string name,
    CancellationToken cancellationToken
)
{
    private readonly List<ArtifactId> _chunks = [];
    private ArrayBufferWriter<byte> _pending = new();

    public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var count = Math.Min(
                bytes.Length,
                IDatasetImportGrain.MaxChunkBytes - _pending.WrittenCount
            );
            _pending.Write(bytes.Span[..count]);
            bytes = bytes[count..];

            if (_pending.WrittenCount == IDatasetImportGrain.MaxChunkBytes)
                await SendAsync();
        }
    }

    /// <summary>Uploads a whole stream.</summary>
    public async Task<UploadedFile> CopyAsync(Stream content)
    {
        var buffer = new byte[64 << 10];
        while (await content.ReadAsync(buffer, cancellationToken) is > 0 and var count)
            await WriteAsync(buffer.AsMemory(0, count));

        return await EndAsync();
    }

    public async Task<UploadedFile> EndAsync()
    {
        if (_pending.WrittenCount > 0)
            await SendAsync();

        return new UploadedFile { Name = name, Chunks = _chunks };
    }

    private async Task SendAsync()
    {
        // The buffer is not reused: a call that timed out may still be reading it.
        var chunk = _pending.WrittenMemory;
        _pending = new();

        _chunks.Add(
            await GrainRetries.ExecuteAsync(
                () => upload(chunk, cancellationToken),
                cancellationToken
            )
        );
    }
}
