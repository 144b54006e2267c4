using System.Net;
using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Files;
using OrleansMl.Devices.Graphs;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Devices;

/// <summary>The model that a device predicts with. A newer one replaces it only when all its files are present. Thread-safe.</summary>
internal sealed class LocalModel(string job, IDeviceStore store, FileCache cache, int threads)
    : IDisposable
{
    private const string Entry = "model";

    // Predictions never wait for the network, so downloads have their own lock.
    private readonly Gate _downloading = new();
    private readonly Gate _predicting = new();
    private readonly DeviceMemory _memory = new(store);
    private (DeviceFile File, GraphModel Model)? _graphs;
    private (DeviceFile File, int Cluster, DeviceWeights Values)? _weights;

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
        using var _ = await _downloading.EnterAsync(cancellationToken);
        var graph = GraphOf(model.Model);
        await downloads.FetchAsync(graph);
        if (
            await ReadAsync(cancellationToken) is { } stored
            && stored.Model.Graph!.Manifest == graph.Manifest
            && (!needsLatest || stored.Weights == model.Weights)
            && await cache.ContainsAsync(stored.Weights, cancellationToken)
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

    /// <summary>Gets a task's weights from the cache or as a delta, and predicts with them from now on.</summary>
    public async Task<byte[]> GetWeightsAsync(
        DeviceConnection connection,
        CheckInAnswer task,
        CancellationToken cancellationToken
    )
    {
        using var _ = await _downloading.EnterAsync(cancellationToken);
        var file = new DeviceFile { Sha256 = task.Base!.Sha256, Bytes = task.Base.Bytes };
        if (await cache.ContainsAsync(file, cancellationToken))
            return await File.ReadAllBytesAsync(cache.PathOf(file), cancellationToken);

        var before =
            await ReadAsync(cancellationToken) is { } stored
            && await cache.ContainsAsync(stored.Weights, cancellationToken)
                ? await File.ReadAllBytesAsync(cache.PathOf(stored.Weights), cancellationToken)
                : null;
        var weights = await connection.GetWeightsAsync(
            task.Task!,
            task.Base,
            before,
            cancellationToken
        );
        await cache.AddAsync(file, weights, cancellationToken);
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
        return weights;
    }

    public async Task<IReadOnlyList<LocalPrediction>> PredictAsync(
        IReadOnlyList<IReadOnlyDictionary<string, object?>> examples,
        CancellationToken cancellationToken
    )
    {
        using var _ = await _predicting.EnterAsync(cancellationToken);
        var model =
            await ReadAsync(cancellationToken)
            ?? throw new InvalidOperationException(
                $"This device has no model of job '{job}' yet. Call RefreshAsync or TakePartAsync while it is online."
            );
        return GraphPredictor.Predict(
            await LoadGraphsAsync(model.Model.Graph!.Manifest, cancellationToken),
            await LoadWeightsAsync(model, cancellationToken),
            examples,
            cancellationToken
        );
    }

    public void Dispose()
    {
        _graphs?.Model.Dispose();
        _downloading.Dispose();
        _predicting.Dispose();
    }

    private async Task<CurrentModel?> ReadAsync(CancellationToken cancellationToken)
    {
        if (await store.ReadAsync(Entry, cancellationToken) is not { } saved)
            return null;

        try
        {
            var model = JsonSerializer.Deserialize(saved, DeviceJson.Default.CurrentModel);
            return model?.Job == job ? model : null;
        }
        catch (JsonException)
        {
            // The next download replaces a damaged entry.
            return null;
        }
    }

    private async Task ReplaceAsync(CurrentModel model, CancellationToken cancellationToken)
    {
        var file = model.Model.Graph!.Manifest;
        var manifest = await cache.ReadManifestAsync(file, cancellationToken);

        using var _ = await _predicting.EnterAsync(cancellationToken);
        await store.WriteAsync(
            Entry,
            JsonSerializer.SerializeToUtf8Bytes(model, DeviceJson.Default.CurrentModel),
            cancellationToken
        );
        cache.Retain([file, model.Weights, .. manifest.Files()]);
    }

    private async Task<GraphModel> LoadGraphsAsync(
        DeviceFile file,
        CancellationToken cancellationToken
    )
    {
        if (_graphs is { } loaded && loaded.File == file)
            return loaded.Model;

        await RequireAsync(file, cancellationToken);
        var manifest = await cache.ReadManifestAsync(file, cancellationToken);
        foreach (var named in manifest.Files())
            await RequireAsync(named, cancellationToken);

        _graphs?.Model.Dispose();
        _graphs = (file, new GraphModel(manifest, cache.Folder, threads, featureBytes: 0));
        return _graphs.Value.Model;
    }

    private async Task<DeviceWeights> LoadWeightsAsync(
        CurrentModel model,
        CancellationToken cancellationToken
    )
    {
        var shared = ClusterTensors.One(RoundFile.LayoutOf(model.Model), model.Clusters);
        var cluster =
            model.Clusters > 1
            && await _memory.ReadFileAsync(DeviceMemory.Cluster, job, cancellationToken)
                is [var chosen]
            && chosen < model.Clusters
                ? chosen
                : 0;
        if (_weights is not { } loaded || loaded.File != model.Weights || loaded.Cluster != cluster)
        {
            await RequireAsync(model.Weights, cancellationToken);
            var file = SafetensorsFile.Read(cache.PathOf(model.Weights));
            var layout = model.Clusters > 1 ? shared : RoundFile.AddPersonal(shared, file);
            _weights = (
                model.Weights,
                cluster,
                new DeviceWeights(
                    layout,
                    RoundFile.Read(file, layout, ClusterTensors.Prefix(cluster))
                )
            );
        }

        var weights = _weights!.Value.Values;
        await _memory.RecallAsync(
            DeviceMemory.Personal,
            job,
            weights.Values.AsMemory((int)shared.Elements),
            cancellationToken
        );
        return weights;
    }

    private async Task RequireAsync(DeviceFile file, CancellationToken cancellationToken)
    {
        if (!await cache.ContainsAsync(file, cancellationToken))
            throw new InvalidOperationException(
                $"The model's file {cache.PathOf(file)} is missing or damaged. Call RefreshAsync to download it again."
            );
    }
}
