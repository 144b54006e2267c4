using System.Diagnostics;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Datasets;

/// <summary>
/// Uploads the files of one import and reads the gateway's progress events. After a broken connection the upload restarts with the same command ID, so the data is
/// imported once.
/// </summary>
internal sealed class DatasetUpload
{
    private readonly GatewayTransport _transport;
    private readonly GatewayCall _call;
    private readonly (string Name, string Path, long Length)[] _files;
    private readonly byte[] _options;
    private readonly IProgress<DatasetImportProgress>? _progress;
    private readonly long _total;

    public DatasetUpload(
        GatewayTransport transport,
        GatewayCall call,
        IReadOnlyList<(string Name, string Path)> paths,
        DatasetImportOptions options,
        IProgress<DatasetImportProgress>? progress
    )
    {
        if (paths.Count == 0)
            throw new ArgumentException("an import needs at least one file.", nameof(paths));
        _transport = transport;
        _files = [.. paths.Select(p => (p.Name, p.Path, FileContent.LengthOf(p.Path)))];
        _total = _files.Sum(f => f.Length);
        _options = JsonSerializer.SerializeToUtf8Bytes(options, ContractsJson.Options);
        _progress = progress;
        _call = call with { Content = Body, Transfer = true };
    }

    public async Task<DatasetManifest> RunAsync(CancellationToken cancellationToken)
    {
        var events = EventStream.FollowAsync(
            _transport,
            _call,
            resumes: false,
            error =>
                error.Code is not (OrleansMlErrorCodes.Unavailable or OrleansMlErrorCodes.Timeout),
            cancellationToken
        );
        await foreach (var (stream, item) in events)
        {
            if (item.EventType == "done")
                return stream.Parse<Done>(item).Manifest;
            if (item.EventType != "progress")
                continue;
            var read = stream.Parse<Progress>(item);
            _progress?.Report(
                new(DatasetImportStage.Importing, read.BytesRead, read.BytesTotal, read.Rows)
            );
        }
        throw new UnreachableException("The event stream ended before its final event.");
    }

    private MultipartFormDataContent Body()
    {
        // Counted anew for every try.
        var sent = 0L;
        var body = new MultipartFormDataContent
        {
            {
                new ByteArrayContent(_options)
                {
                    Headers = { ContentType = new("application/json") },
                },
                "options"
            },
        };
        foreach (var (name, path, length) in _files)
        {
            var file = new FileContent(
                path,
                length,
                count =>
                {
                    sent += count;
                    _progress?.Report(new(DatasetImportStage.Uploading, sent, _total, 0));
                }
            );
            body.Add(file, "file", name);
        }
        return body;
    }

    private sealed record Progress(long Rows, long BytesRead, long BytesTotal);

    private sealed record Done(DatasetManifest Manifest);
}
