using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.Json;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using static System.FormattableString;

namespace OrleansMl.Devices.Files;

/// <summary>A folder of files that are named by their hash, which is also how the graphs name their external data.</summary>
internal sealed class FileCache(string folder)
{
    private readonly FileDeviceStore _store = new(folder);
    private readonly ConcurrentDictionary<ArtifactId, bool> _verified = new();

    public string Folder { get; } = Path.GetFullPath(folder);

    public string PathOf(DeviceFile file) => Path.Combine(Folder, file.Sha256.Hex);

    /// <summary>Whether the file is present and intact. Each file is hashed once per process.</summary>
    public async Task<bool> ContainsAsync(DeviceFile file, CancellationToken cancellationToken)
    {
        if (!File.Exists(PathOf(file)))
            return false;
        if (_verified.ContainsKey(file.Sha256))
            return true;

        await using var stream = File.OpenRead(PathOf(file));
        if (
            ArtifactId.FromDigest(await SHA256.HashDataAsync(stream, cancellationToken))
            != file.Sha256
        )
            return false;
        _verified[file.Sha256] = true;
        return true;
    }

    /// <summary>Stores content whose hash the caller has verified.</summary>
    public async Task AddAsync(
        DeviceFile file,
        ReadOnlyMemory<byte> content,
        CancellationToken cancellationToken
    )
    {
        await _store.WriteAsync(file.Sha256.Hex, content, cancellationToken);
        _verified[file.Sha256] = true;
    }

    /// <summary>Moves a finished download into place. Returns false, and deletes it, if its hash is wrong.</summary>
    public async Task<bool> TryAdoptAsync(
        DeviceFile file,
        string download,
        CancellationToken cancellationToken
    )
    {
        _verified.TryRemove(file.Sha256, out _);
        File.Move(download, PathOf(file), overwrite: true);
        if (await ContainsAsync(file, cancellationToken))
            return true;

        File.Delete(PathOf(file));
        return false;
    }

    /// <exception cref="NotSupportedException">The manifest has a newer format.</exception>
    public async Task<DeviceManifest> ReadManifestAsync(
        DeviceFile file,
        CancellationToken cancellationToken
    )
    {
        using var json = JsonDocument.Parse(
            await File.ReadAllBytesAsync(PathOf(file), cancellationToken)
        );
        var format = json.RootElement.GetProperty("format").GetInt32();
        return format is >= 1 and <= DeviceManifest.CompoundsFormat
            ? json.Deserialize(DeviceJson.Default.DeviceManifest)!
            : throw new NotSupportedException(
                Invariant(
                    $"The model's manifest has format {format}, but this version of OrleansMl.Devices reads formats up to {DeviceManifest.CompoundsFormat}. Update the app."
                )
            );
    }

    /// <summary>Deletes all other cached files and their partial downloads.</summary>
    public void Retain(IEnumerable<DeviceFile> files)
    {
        var kept = files.Select(file => file.Sha256).ToHashSet();
        foreach (var path in Directory.GetFiles(Folder))
        {
            if (
                !ArtifactId.TryParse(Path.GetFileNameWithoutExtension(path), null, out var hash)
                || kept.Contains(hash)
            )
                continue;

            _verified.TryRemove(hash, out _);
            try
            {
                File.Delete(path);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // Windows cannot delete a file that a session still maps. The next call tries again.
            }
        }
    }
}
