using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Files;
using OrleansMl.Devices.Graphs;

namespace OrleansMl.Devices.Models;

/// <summary>Predicts with a device's stored model, and fits its personal weights. Thread-safe.</summary>
internal sealed class LocalModel(IStoredModel stored, DeviceFolder folder, int threads)
    : IDisposable
{
    private readonly FileCache _cache = folder.Cache;
    private (DeviceFile File, GraphModel Model)? _graphs;
    private ModelWeights? _weights;

    public async Task<IReadOnlyList<LocalPrediction>> PredictAsync(
        IReadOnlyList<IReadOnlyDictionary<string, object?>> examples,
        CancellationToken cancellationToken
    )
    {
        using var _ = await folder.Predicting.EnterAsync(cancellationToken);
        var model = await stored.GetAsync(cancellationToken);
        var graphs = await LoadGraphsAsync(model.Model.Graph!.Manifest, cancellationToken);
        _weights = await LoadWeightsAsync(model, graphs.Manifest, _weights, cancellationToken);
        return GraphPredictor.Predict(graphs, _weights.All, examples, cancellationToken);
    }

    /// <summary>Trains a copy of the weights, so that predictions continue meanwhile.</summary>
    public async Task<Personalization> PersonalizeAsync(
        IReadOnlyList<IReadOnlyDictionary<string, object?>> examples,
        PersonalizationOptions options,
        CancellationToken cancellationToken
    )
    {
        using var _ = await folder.Downloading.EnterAsync(cancellationToken);
        CurrentModel model;
        DeviceManifest manifest;
        ModelWeights weights;
        using (await folder.Predicting.EnterAsync(cancellationToken))
        {
            model = await stored.GetAsync(cancellationToken);
            manifest = (
                await LoadGraphsAsync(model.Model.Graph!.Manifest, cancellationToken)
            ).Manifest;
            weights = await LoadWeightsAsync(model, manifest, null, cancellationToken);
        }

        if (weights.Personal.Names.Count == 0)
            throw new InvalidOperationException(
                $"'{model.Job}' has no personal weights. List them under its job's model.personal."
            );

        using var graphs = new GraphModel(
            manifest,
            _cache.Folder,
            threads,
            GraphModel.DefaultFeatureBytes
        );
        var interruption = new Interruption(cancellationToken);
        var usable = new UsableExamples(graphs, examples, null, interruption);
        var trainer = new GraphTrainer(
            graphs,
            usable,
            CreateTask(model, weights.All, options),
            interruption
        )
        {
            FrozenLength = weights.SharedLength,
        };

        var before = trainer.Evaluate().Loss;
        trainer.Run();
        var result = new Personalization
        {
            LossBefore = before,
            LossAfter = trainer.Evaluate().Loss,
            Skipped = examples.Count - usable.Count,
        };

        using var saving = await folder.Predicting.EnterAsync(cancellationToken);
        if (result.Improved && !folder.IsForgotten)
            await stored.SavePersonalAsync(weights, cancellationToken);
        return result;
    }

    public void Dispose() => _graphs?.Model.Dispose();

    private static LocalTask CreateTask(
        CurrentModel model,
        DeviceWeights weights,
        PersonalizationOptions options
    ) =>
        new()
        {
            Job = model.Job,
            Round = 0,
            Weights = weights,
            Base = default,
            Remaining = TimeSpan.MaxValue,
            Plan = new DevicePlan
            {
                Revision = 0,
                Model = model.Model,
                Work = new DeviceWork
                {
                    Epochs = options.Epochs,
                    Batch = options.Batch,
                    LearningRate = options.LearningRate,
                    MaxExamples = int.MaxValue,
                },
            },
        };

    private async Task<GraphModel> LoadGraphsAsync(
        DeviceFile file,
        CancellationToken cancellationToken
    )
    {
        if (_graphs is { } loaded && loaded.File == file)
            return loaded.Model;

        await RequireAsync(file, cancellationToken);
        var manifest = await _cache.ReadManifestAsync(file, cancellationToken);
        foreach (var named in manifest.Files())
            await RequireAsync(named, cancellationToken);

        _graphs?.Model.Dispose();
        _graphs = (file, new GraphModel(manifest, _cache.Folder, threads, featureBytes: 0));
        _weights = null;
        return _graphs.Value.Model;
    }

    private async Task<ModelWeights> LoadWeightsAsync(
        CurrentModel model,
        DeviceManifest manifest,
        ModelWeights? loaded,
        CancellationToken cancellationToken
    )
    {
        var cluster =
            model.Clusters > 1
            && await folder.Memory.ReadFileAsync(DeviceMemory.Cluster, model.Job, cancellationToken)
                is [var chosen]
            && chosen < model.Clusters
                ? chosen
                : 0;
        if (loaded is null || loaded.File != model.Weights || loaded.Cluster != cluster)
        {
            await RequireAsync(model.Weights, cancellationToken);
            loaded = new ModelWeights(_cache, model, manifest, cluster);
        }

        loaded.Reset();
        await stored.LoadPersonalAsync(loaded, cancellationToken);
        return loaded;
    }

    private async Task RequireAsync(DeviceFile file, CancellationToken cancellationToken)
    {
        if (!await _cache.ContainsAsync(file, cancellationToken))
            throw new InvalidOperationException(
                $"The model's file {_cache.PathOf(file)} is missing or damaged. Call RefreshAsync to download it again."
            );
    }
}
