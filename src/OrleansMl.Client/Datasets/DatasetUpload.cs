using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Effects;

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
        _options = JsonSerializer.SerializeToUtf8Bytes(options, ResponseJson.Options);
        _progress = progress;
        _call = call with { Content = Body };
    }

    public async Task<DatasetManifest> RunAsync(CancellationToken cancellationToken) =>
        (await ImportEvents.FollowAsync(_transport, _call, _progress, cancellationToken)).Manifest;

    public Task<ChangePreview> CheckAsync(CancellationToken cancellationToken) =>
        _transport.SendAsync<ChangePreview>(_call with { Transfer = true }, cancellationToken);

    private MultipartFormDataContent Body()
    {
        // Reset for each attempt.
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
            var file = new FileContent(path, length, count =>
            {
                sent += count;
                _progress?.Report(new(DatasetImportStage.Uploading, sent, _total, 0));
            });
            body.Add(file, "file", name);
        }
        return body;
    }
}
