using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Devices.Files;

/// <summary>A device's entries and cached files. The folder may also hold files of the app, which are left alone.</summary>
internal sealed class DeviceFolder(string path) : IDisposable
{
    public const string JobModelEntry = "model";
    public const string JobEntry = "current-job";
    public const string VersionEntry = "alias-version";
    public const string ReasonEntry = "alias-reason";
    public const string RecentEntry = "alias-recent";
    public const string RecentJobsEntry = "alias-jobs";
    public const string CheckpointEntry = "task-checkpoint";
    public const string ForgottenEntry = "forgotten";

    /// <summary>The kind of entry that holds a version's copy of the personal weights.</summary>
    public const string Pinned = "pinned";

    /// <summary>The kind of entry that holds an earlier job's personal weights, in case its version is promoted later.</summary>
    public const string Trained = "trained";

    private static readonly string[] JobKinds =
    [
        RoundJournal.Kind,
        DeviceMemory.Control,
        DeviceMemory.Residual,
        DeviceMemory.Personal,
        DeviceMemory.Cluster,
        DeviceMemory.Base,
    ];

    private readonly string _path = Path.GetFullPath(path);

    public FileDeviceStore Store { get; } = new(path);

    public FileCache Cache { get; } = new(Path.Combine(path, "files"));

    public DeviceMemory Memory => new(Store);

    /// <summary>Held while a model is replaced. Predictions never wait for the network, so they do not take it.</summary>
    public Gate Downloading { get; } = new();

    /// <summary>Keeps eviction from deleting the files of a running prediction.</summary>
    public Gate Predicting { get; } = new();

    /// <summary>The app's bundled version, while its files are in the cache.</summary>
    public AliasedModel? Bundled { get; set; }

    public bool IsForgotten => File.Exists(PathOf(ForgottenEntry));

    public string PathOf(string entry) => Path.Combine(_path, entry);

    /// <summary>Two participants with the same saved secrets could give different responses in secure aggregation.</summary>
    public FileStream Lock()
    {
        var file = PathOf("lock");
        try
        {
            return new FileStream(file, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException error) when (File.Exists(file))
        {
            throw new InvalidOperationException(
                $"Another call or process is already taking part from the folder {_path}. Give each device its own folder.",
                error
            );
        }
    }

    /// <summary>Returns null for a missing or damaged entry, which its next write replaces.</summary>
    public async Task<T?> ReadAsync<T>(
        string entry,
        JsonTypeInfo<T> type,
        CancellationToken cancellationToken
    )
        where T : class
    {
        try
        {
            return await Store.ReadAsync(entry, cancellationToken) is { } saved
                ? JsonSerializer.Deserialize(saved, type)
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public async Task<string?> ReadTextAsync(string entry, CancellationToken cancellationToken) =>
        await Store.ReadAsync(entry, cancellationToken) is { Length: > 0 } saved
            ? Encoding.UTF8.GetString(saved)
            : null;

    public async Task WriteTextAsync(
        string entry,
        string? text,
        CancellationToken cancellationToken
    )
    {
        if (await ReadTextAsync(entry, cancellationToken) != text)
            await Store.WriteAsync(entry, Encoding.UTF8.GetBytes(text ?? ""), cancellationToken);
    }

    /// <summary>Writes a model's entry, and deletes the files that neither the job nor the version needs.</summary>
    public async Task ReplaceAsync<T>(
        string entry,
        T model,
        JsonTypeInfo<T> type,
        CancellationToken cancellationToken
    )
    {
        using var _ = await Predicting.EnterAsync(cancellationToken);
        await Store.WriteAsync(
            entry,
            JsonSerializer.SerializeToUtf8Bytes(model, type),
            cancellationToken
        );
        if (entry == VersionEntry)
            Bundled = null;

        var job = await ReadAsync(
            JobModelEntry,
            DeviceJson.Default.CurrentModel,
            cancellationToken
        );
        var version = Bundled
            ?? await ReadAsync(VersionEntry, DeviceJson.Default.AliasedModel, cancellationToken);
        Cache.Retain([
            .. await ListFilesAsync(job?.Model, job?.Weights, cancellationToken),
            .. await ListFilesAsync(version?.Model, version?.Weights, cancellationToken),
        ]);
    }

    public void Delete(string entry)
    {
        File.Delete(PathOf(entry));
        File.Delete(PathOf($"{entry}.partial"));
    }

    /// <summary>Deletes the entries of one kind, except for those with the given keys.</summary>
    public void Retain(string kind, params string[] keys)
    {
        foreach (
            var file in Directory
                .GetFiles(_path, $"{kind}-*")
                .Except(keys.Select(key => PathOf($"{kind}-{key}")))
        )
            File.Delete(file);
    }

    public void DeleteJob(string job)
    {
        foreach (var kind in JobKinds)
            Delete($"{kind}-{job}");
    }

    /// <summary>
    /// Erases all but the secret, to which the cluster ties a block and the privacy limits. The marker comes first, so that the next call
    /// finishes an interrupted erasure.
    /// </summary>
    public async Task EraseAsync()
    {
        using var _ = await Predicting.EnterAsync(CancellationToken.None);
        await Store.WriteAsync(ForgottenEntry, default, CancellationToken.None);

        foreach (
            var entry in (string[])
                [
                    VersionEntry,
                    JobModelEntry,
                    JobEntry,
                    ReasonEntry,
                    RecentEntry,
                    RecentJobsEntry,
                    CheckpointEntry,
                ]
        )
            Delete(entry);
        foreach (var kind in (string[])[.. JobKinds, DeviceMemory.Lineage, Pinned, Trained])
            Retain(kind);

        Bundled = null;
        Cache.Retain([]);
    }

    public void Dispose()
    {
        Downloading.Dispose();
        Predicting.Dispose();
    }

    private async Task<DeviceFile[]> ListFilesAsync(
        DevicePlanModel? model,
        DeviceFile? weights,
        CancellationToken cancellationToken
    ) =>
        model?.Graph?.Manifest is { } file && await Cache.ContainsAsync(file, cancellationToken)
            ? [file, weights!, .. (await Cache.ReadManifestAsync(file, cancellationToken)).Files()]
            : [];
}
