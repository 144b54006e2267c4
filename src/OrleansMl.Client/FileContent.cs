using System.Net;

namespace OrleansMl.Client;

/// <summary>A request body that streams a file and reports upload progress.</summary>
internal sealed class FileContent : HttpContent
{
    private const int BufferBytes = 1 << 20;

    private readonly string _path;
    private readonly long _length;
    private readonly Action<long> _sent;

    public FileContent(string path, long length, Action<long> sent)
    {
        _path = path;
        _length = length;
        _sent = sent;
        Headers.ContentType = new("application/octet-stream");
    }

    /// <summary>A file's length in bytes.</summary>
    /// <exception cref="FileNotFoundException">The file does not exist.</exception>
    public static long LengthOf(string path)
    {
        var file = new FileInfo(path);

        // A symbolic link, as in Hugging Face's cache, reports its own length instead of the file's.
        if (file.Exists && file.ResolveLinkTarget(returnFinalTarget: true) is FileInfo target)
            file = target;
        return file.Exists
            ? file.Length
            : throw new FileNotFoundException($"'{path}' is not a file.", path);
    }

    protected override async Task SerializeToStreamAsync(
        Stream stream,
        TransportContext? context,
        CancellationToken cancellationToken
    )
    {
        await using var file = new FileStream(
            _path,
            new FileStreamOptions
            {
                Access = FileAccess.Read,
                Share = FileShare.Read,
                // Disable the stream's buffer; the copy loop uses its own, larger one.
                BufferSize = 0,
                Options = FileOptions.Asynchronous | FileOptions.SequentialScan,
            }
        );
        var buffer = new byte[(int)Math.Clamp(_length, 1, BufferBytes)];
        int read;
        while ((read = await file.ReadAsync(buffer, cancellationToken)) > 0)
        {
            await stream.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
            _sent(read);
        }
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override bool TryComputeLength(out long computed)
    {
        computed = _length;
        return true;
    }
}
