using System.Net;
using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Transfers;

namespace OrleansMl.Devices.Files;

/// <summary>Downloads the files of a job or an alias into a cache. An interrupted download continues where it stopped, also after a restart.</summary>
internal sealed class JobDownloads(
    DeviceSession session,
    string job,
    FileCache cache,
    Interruption interruption
)
{
    private const int BufferBytes = 64 << 10;

    private readonly DeviceConnection _connection = session.Connection;

    public Task<CurrentModel> GetModelAsync() => _connection.GetModelAsync(job, interruption.Token);

    /// <summary>Downloads the manifest and the files that it names.</summary>
    public async Task<DeviceManifest> FetchAsync(DeviceGraph graph)
    {
        await FetchAsync(graph.Manifest);
        var manifest = await cache.ReadManifestAsync(graph.Manifest, interruption.Token);
        foreach (var file in manifest.Files())
            await FetchAsync(file);
        return manifest;
    }

    /// <summary>Downloads a file, or with <paramref name="task"/> that task's weights.</summary>
    public async Task FetchAsync(DeviceFile file, string? task = null)
    {
        if (await cache.ContainsAsync(file, interruption.Token))
            return;

        // A second attempt starts from scratch, in case the part from an earlier run was damaged.
        var partial = $"{cache.PathOf(file)}.partial";
        for (var attempt = 0; attempt < 2; attempt++)
        {
            await DownloadAsync(file, task, partial);
            if (await cache.TryAdoptAsync(file, partial, interruption.Token))
                return;
        }
        throw new OrleansMlException(
            $"The file {file.Sha256} of '{job}' was downloaded twice, and had a different SHA-256 both times."
        );
    }

    private async Task DownloadAsync(DeviceFile file, string? task, string partial)
    {
        var retry = new StreamRetry(_connection.Transport, $"The download of {file.Sha256}");
        await using var target = new FileStream(
            partial,
            FileMode.OpenOrCreate,
            FileAccess.Write,
            FileShare.None
        );
        var furthest = target.Seek(0, SeekOrigin.End);
        await retry.ExecuteAsync(
            async () =>
            {
                var failure =
                    target.Length < file.Bytes ? await AppendAsync(file, task, target) : null;
                if (target.Length > furthest)
                    retry.Reset();
                furthest = Math.Max(furthest, target.Length);
                return failure;
            },
            interruption.Token
        );
    }

    /// <summary>Requests the rest of the file. Returns why the response broke off, or null if it was complete.</summary>
    private async Task<string?> AppendAsync(DeviceFile file, string? task, FileStream target)
    {
        using var response = task is not null
            ? await _connection.OpenWeightsAsync(task, target.Length, interruption.Token)
            : await _connection.GetFileAsync(job, file.Sha256, target.Length, interruption.Token);
        // A proxy may ignore the range.
        if (response.StatusCode is not HttpStatusCode.PartialContent)
            target.SetLength(0);

        await using var source = new IdleTimeoutStream(
            await response.Content.ReadAsStreamAsync(interruption.Token),
            _connection.Transport.Options.StreamIdleTimeout,
            _connection.Time
        );
        var buffer = new byte[BufferBytes];
        while (target.Position < file.Bytes)
        {
            interruption.Check();
            int count;
            try
            {
                count = await source.ReadAsync(buffer, interruption.Token);
            }
            catch (Exception error) when (error is IOException or HttpRequestException)
            {
                return error.Message;
            }

            if (count == 0)
                return "the response ended early";
            await target.WriteAsync(buffer.AsMemory(0, count), interruption.Token);
        }
        return null;
    }
}
