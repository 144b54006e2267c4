using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Erasure.Links;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Erasure.Datasets;
using OrleansMl.Services.Features;

namespace OrleansMl.Services.Erasure.Links;

/// <summary>Builds a <see cref="KeyMap"/> from the lineage of models, the definitions of views and the consumers of topics.</summary>
internal sealed class KeyMapReader(
    IDatabaseSearch database,
    IOutcomeRowStore retraining,
    IGrainFactory grains,
    IProjects projects,
    TimeProvider time
)
{
    public async Task<KeyMap> ReadAsync(ErasureAttempt attempt, CancellationToken cancellationToken)
    {
        var map = new KeyMap(attempt.Values);
        foreach (var key in await database.ListKeysAsync("dataset-version", cancellationToken))
        {
            var id = DatasetVersionId.Parse(key);
            if (
                attempt.Includes(key)
                && await grains.GetStoredVersionAsync(id, time, cancellationToken) is { } version
            )
                map.Versions[id] = version with { Statistics = [] };
        }

        var consumers = await database.ListConsumersAsync(cancellationToken);
        await AddTopicsAsync(map, consumers, cancellationToken);
        await AddModelsAsync(attempt, map, consumers, cancellationToken);
        var views = (
            await grains.GetGrain<IFeatureSnapshotGrain>(IFeatureSnapshotGrain.Key).GetAsync()
        ).Views.ToDictionary(view => view.Id);
        await AddViewsAsync(attempt, map, views, cancellationToken);
        foreach (var view in views.Values.Where(view => attempt.Includes(view.Name)))
            await AddUsersAsync(attempt, map, view, cancellationToken);
        return map;
    }

    private async Task AddTopicsAsync(
        KeyMap map,
        IReadOnlyList<TopicConsumer> consumers,
        CancellationToken cancellationToken
    )
    {
        var topics = await database.ListTopicsAsync(cancellationToken);
        var outputs = await database.ListTopicsAsync(
            (EventKeyMap.PredictionType, EventKeyMap.AnomalyType),
            cancellationToken
        );
        foreach (var (topic, key) in EventKeyMap.List(consumers, topics, outputs))
            map.AddToTopic(topic, key);
        foreach (var consumer in consumers.Where(consumer => consumer.Learner is not null))
            map.LearnerFields[consumer.Topic] = consumer.Learner!.Online.PerKey;

        foreach (var version in map.Versions.Values.Where(version => version.Events is not null))
            map.SavedTopics[version.Id.Name] = version.Events!.Topic;
        foreach (var version in map.Versions.Values.Where(version => !map.IsNamed(version.Schema)))
        {
            if (map.SavedTopics.TryGetValue(version.Id.Name, out var topic))
                map.AddToTopic(topic, EventKeyMap.OfSavedEvents(topic, version.Schema).Events);
        }
    }

    private async Task AddModelsAsync(
        ErasureAttempt attempt,
        KeyMap map,
        IReadOnlyList<TopicConsumer> consumers,
        CancellationToken cancellationToken
    )
    {
        var stored = (await database.ListKeysAsync("model-version", cancellationToken)).ToLookup(
            key => ModelVersionId.Parse(key).Name
        );
        var predicted = await database.ListPredictedModelsAsync(cancellationToken);
        var logged = map.Versions.Values.Select(KeyMap.FindModel).OfType<string>().ToHashSet();
        foreach (
            var name in logged
                .Union(predicted.Select(model => model.TrimStart('~')))
                .Where(attempt.Includes)
        )
        {
            var serving = await grains
                .GetGrain<IModelServingGrain>(name)
                .GetAsync(cancellationToken);
            if (serving.Policy.Retraining is null && !logged.Contains(name))
                continue;

            List<ModelVersionSnapshot> versions = [];
            foreach (var key in stored[name])
            {
                if (
                    await grains.GetGrain<IModelVersionGrain>(key).GetAsync(cancellationToken) is
                    { } version
                )
                    versions.Add(version);
            }

            var model = new RecordedModel(
                serving.Policy.Retraining?.Key is { } column ? [column] : [],
                [.. versions.SelectMany(version => PackedInputs.Expand(version.Signature).Inputs)]
            );
            map.Models[name] = model;

            var source = new RowKey(KeyMap.ScopeOfModel(name), KeyRole.Source, model.KeyColumns);
            var state = await retraining.GetStateAsync(name, cancellationToken);
            foreach (var dataset in ListSources(map, name, versions).Union(ListSources(state)))
                map.AddToDataset(dataset, source);
            foreach (var consumer in consumers.Where(each => each.Subscription?.Model == name))
                map.AddToTopic(consumer.Topic, source);
        }
    }

    // The version that the user trained may be deleted, while its updates serve.
    private static IEnumerable<string> ListSources(RetrainingState state)
    {
        if (state.Source is not { } source)
            yield break;

        yield return source.Name;
        if (StoredConfigs.Find(state.Config) is { } config)
            yield return config.Dataset.Name;
    }

    // A job stores its predictions only if it gives them IDs. Without them, nothing says that its table has the model's cases.
    private static IEnumerable<string> ListSources(
        KeyMap map,
        string model,
        List<ModelVersionSnapshot> versions
    ) =>
        versions
            .SelectMany(version => new[] { version.Lineage.Dataset, version.Lineage.Data?.Source })
            .Concat(
                map.Versions.Values.Where(version =>
                        version.Lineage?.Model.Name == model
                        && version.Schema.Any(column => column.Name == OutcomeSource.IdColumn)
                    )
                    .Select(version => (DatasetVersionId?)version.Lineage!.Input)
            )
            .OfType<DatasetVersionId>()
            .Select(id => id.Name)
            .Distinct();

    private async Task AddViewsAsync(
        ErasureAttempt attempt,
        KeyMap map,
        Dictionary<string, PublishedView> views,
        CancellationToken cancellationToken
    )
    {
        var joined = map
            .Versions.Values.SelectMany(version => version.Schema.Select(column => column.Feature))
            .Concat(
                map.Models.Values.SelectMany(model => model.Inputs.Select(input => input.Feature))
            )
            .OfType<FeatureOrigin>()
            .Where(feature => !feature.Keys.Any(attempt.Values.Names))
            .Select(feature => feature.View)
            .Distinct();
        foreach (var id in joined)
        {
            var view = views.GetValueOrDefault(id);
            while (view?.Of is { } of)
                view = views.GetValueOrDefault(of);
            if (
                view is null
                || await grains
                    .GetGrain<IFeatureViewGrain>(view.Name)
                    .GetAsync(view.Version, cancellationToken)
                    is not { } definition
            )
                continue;

            map.Views[id] = view.Id;
            var key = new RowKey(KeyMap.ScopeOfView(view.Id), KeyRole.Origin, definition.Keys);
            if ((view.Table?.Name ?? view.Dataset) is { } dataset)
                map.AddToDataset(dataset, key);
            if (view.Topic is { } topic)
                map.AddToTopic(topic, key);
        }
    }

    /// <summary>
    /// A recommender's user column names people too. Where it stands next to a named column, it leads to the person's rows in the
    /// project's other tables. Those are only listed, because the cluster has not connected these tables.
    /// </summary>
    private async Task AddUsersAsync(
        ErasureAttempt attempt,
        KeyMap map,
        PublishedView view,
        CancellationToken cancellationToken
    )
    {
        var definition = await grains
            .GetGrain<IFeatureViewGrain>(view.Name)
            .GetAsync(view.Version, cancellationToken);
        if (
            definition is not { Keys: [var user] }
            || attempt.Values.Names(user)
            || !TaskViewSources.CanRead(definition.Features.Select(feature => feature.Name))
        )
            return;

        var project = projects.OwnerOf(view.Name);
        var scope = $"users by {user} in {project}";
        foreach (
            var version in map.Versions.Values.Where(each =>
                projects.OwnerOf(each.Id.Name) == project
            )
        )
        {
            if (
                version.Schema.FirstOrDefault(column =>
                    ColumnNameComparer.Instance.Equals(column.Name, user)
                ) is
                { } column
            )
                map.AddToDataset(
                    version.Id.Name,
                    new(
                        scope,
                        map.IsNamed(version.Schema) ? KeyRole.Source : KeyRole.Joined,
                        column.Name
                    )
                );
        }
        if (view.Topic is { } topic)
            map.AddToTopic(topic, new(scope, KeyRole.Joined, user));
    }
}
