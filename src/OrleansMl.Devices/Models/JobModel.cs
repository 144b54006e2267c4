using System.Net;
using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Files;

namespace OrleansMl.Devices.Models;

/// <summary>A job's latest model. A newer one replaces it only when all its files are present. Thread-safe.</summary>
internal sealed class JobModel(string job, DeviceFolder folder) : IStoredModel
{
    // A delta saves about a quarter, but its download cannot resume.
    private const long MaxDeltaBytes = 1 << 20;

    private readonly FileCache _cache = folder.Cache;

    /// <exception cref="NotSupportedException">The job has no training graph.</exception>
    public static DeviceGraph GraphOf(DevicePlanModel model) =>
        model.Graph
        ?? throw new NotSupportedException(
            "The job has no training graph, so only a DeviceSession with its own training code can take part."
        );

    /// <summary>Downloads a model's missing files. Unless <paramref name="needsLatest"/> is set, stored weights of an earlier round will do.</summary>
    public async Task DownloadAsync(
        JobDownloads downloads,
        CurrentModel model,
        bool needsLatest,
        CancellationToken cancellationToken
    )
    {
        using var _ = await folder.Downloading.EnterAsync(cancellationToken);
        var graph = GraphOf(model.Model);
        await downloads.FetchAsync(graph);
        if (
            await ReadAsync(cancellationToken) is { } stored
            && stored.Model.Graph!.Manifest == graph.Manifest
            && (!needsLatest || stored.Weights == model.Weights)
            && await _cache.ContainsAsync(stored.Weights, cancellationToken)
        )
            return;

        while (true)
        {
            try
            {
                await downloads.FetchAsync(model.Weights);
                break;
            }
            catch (OrleansMlException error) when (error.Status is HttpStatusCode.NotFound)
            {
                // Later rounds may have superseded the weights.
                var newer = await downloads.GetModelAsync();
                if (newer.Weights == model.Weights || newer.Model.Graph?.Manifest != graph.Manifest)
                    throw;
                model = newer;
            }
        }
        await ReplaceAsync(model, cancellationToken);
    }

    /// <summary>Gets a task's weights from the cache or as a delta, and makes them the job's latest.</summary>
    public async Task<byte[]> GetWeightsAsync(
        DeviceConnection connection,
        JobDownloads downloads,
        CheckInResponse task,
        CancellationToken cancellationToken
    )
    {
        using var _ = await folder.Downloading.EnterAsync(cancellationToken);
        var file = new DeviceFile { Sha256 = task.Base!.Sha256, Bytes = task.Base.Bytes };
        var earlier = (await ReadAsync(cancellationToken))?.Weights;
        if (
            file.Bytes <= MaxDeltaBytes
            && earlier is not null
            && !await _cache.ContainsAsync(file, cancellationToken)
            && await _cache.ContainsAsync(earlier, cancellationToken)
        )
        {
            var before = await File.ReadAllBytesAsync(_cache.PathOf(earlier), cancellationToken);
            var weights = await connection.GetWeightsAsync(
                task.Task!,
                task.Base,
                before,
                cancellationToken
            );
            await _cache.AddAsync(file, weights, cancellationToken);
        }

        await downloads.FetchAsync(file, task.Task);
        if (earlier != file)
            await ReplaceAsync(
                new CurrentModel
                {
                    Job = job,
                    Round = task.Round - 1 ?? 0,
                    Model = task.Plan!.Model,
                    Clusters = task.Plan.Clusters,
                    Weights = file,
                },
                cancellationToken
            );
        return await File.ReadAllBytesAsync(_cache.PathOf(file), cancellationToken);
    }

    public async Task<CurrentModel> GetAsync(CancellationToken cancellationToken) =>
        await ReadAsync(cancellationToken)
        ?? throw new InvalidOperationException(
            $"This device has no model of job '{job}' yet. Call RefreshAsync or TakePartAsync while it is online."
        );

    public async Task LoadPersonalAsync(ModelWeights weights, CancellationToken cancellationToken)
    {
        // Earlier releases kept the personal weights under the job's name.
        await folder.Memory.RecallAsync(
            DeviceMemory.Personal,
            job,
            weights.All.Values.AsMemory(weights.SharedLength),
            cancellationToken
        );
        weights.Personal.Load(
            await folder.Memory.ReadFileAsync(
                DeviceMemory.Lineage,
                weights.Personal.Lineage,
                cancellationToken
            )
        );
    }

    public async Task SavePersonalAsync(
        ModelWeights weights,
        CancellationToken cancellationToken
    ) =>
        await folder.Memory.WriteFileAsync(
            DeviceMemory.Lineage,
            weights.Personal.Lineage,
            weights.Personal.ToBytes(),
            cancellationToken
        );

    public async Task<CurrentModel?> ReadAsync(CancellationToken cancellationToken)
    {
        var model = await folder.ReadAsync(
            DeviceFolder.JobModelEntry,
            DeviceJson.Default.CurrentModel,
            cancellationToken
        );
        return model?.Job == job ? model : null;
    }

    private Task ReplaceAsync(CurrentModel model, CancellationToken cancellationToken) =>
        folder.ReplaceAsync(
            DeviceFolder.JobModelEntry,
            model,
            DeviceJson.Default.CurrentModel,
            cancellationToken
        );
}
