using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Erasure.Links;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Services.Erasure.Links;

/// <summary>Which keys tie the rows of which tables together. A key counts only between tables that the cluster itself has connected.</summary>
internal sealed class KeyMap(ErasedValues values)
{
    private readonly Dictionary<(string Kind, string Name), List<RowKey>> _keys = [];

    /// <summary>The stored dataset versions in the erasure's project, when the map was made.</summary>
    public Dictionary<DatasetVersionId, DatasetManifest> Versions { get; } = [];

    /// <summary>The models whose requests are stored.</summary>
    public Dictionary<string, RecordedModel> Models { get; } = [];

    /// <summary>The key fields of each topic's learners.</summary>
    public Dictionary<string, string> LearnerFields { get; } = [];

    /// <summary>The topic whose events each dataset saves.</summary>
    public Dictionary<string, string> SavedTopics { get; } = [];

    /// <summary>The view whose rows each version of a view is computed from, which is itself unless it is derived.</summary>
    public Dictionary<string, string> Views { get; } = [];

    public IEnumerable<string> Topics =>
        _keys.Keys.Where(table => table.Kind is "topic").Select(table => table.Name);

    /// <summary>Returns the key by which a table names a prediction. Only the cluster's own IDs are unique everywhere.</summary>
    public static RowKey PredictionKey(string id, string row) =>
        new("predictions", KeyRole.Reference, id, row)
        {
            AppliesTo = each => PredictionId.TryParse(each.Cell(id), null, out _),
        };

    public static string ScopeOfModel(string model) => $"cases of {model}";

    public static string ScopeOfView(string view) => $"entities of {view}";

    /// <summary>Returns the model whose requests a version holds as outcomes or as a log; null for other versions.</summary>
    public static string? FindModel(DatasetManifest version) =>
        new[] { OutcomeSource.Of(""), PayloadCommits.SourcePrefix }
            .Where(prefix => version.Source.StartsWith(prefix, StringComparison.Ordinal))
            .Select(prefix => version.Source[prefix.Length..])
            .FirstOrDefault();

    public void AddToDataset(string name, RowKey key) => Add(("dataset", name), key);

    public void AddToTopic(string name, RowKey key) => Add(("topic", name), key);

    public IReadOnlyList<RowKey> OfTopic(string topic) =>
        _keys.GetValueOrDefault(("topic", topic), []);

    public IReadOnlyList<RowKey> OfPredictions(string model) =>
        [PredictionKey(OutcomeSource.IdColumn, OutcomeSource.RowColumn), .. OfRequests(model)];

    public IReadOnlyList<RowKey> Of(DatasetManifest version)
    {
        List<RowKey> keys = [.. _keys.GetValueOrDefault(("dataset", version.Id.Name), [])];
        if (FindModel(version) is { } model)
        {
            keys.RemoveAll(key => key.Scope == ScopeOfModel(model));
            keys.AddRange(OfRequests(model));
        }
        if (version.Schema.Any(column => column.Name == OutcomeSource.IdColumn))
            keys.Add(PredictionKey(OutcomeSource.IdColumn, OutcomeSource.RowColumn));
        if (SavedTopics.TryGetValue(version.Id.Name, out var topic) && !IsNamed(version.Schema))
            keys.Add(EventKeyMap.OfSavedEvents(topic, version.Schema).Rows);

        keys.AddRange(OfFeatures(version.Schema.Select(column => column.Feature)));
        return keys;
    }

    /// <summary>Returns a version's columns under the names by which they are matched.</summary>
    public IReadOnlyList<DatasetColumn> SchemaOf(DatasetManifest version) =>
        version.Source.StartsWith(PayloadCommits.SourcePrefix, StringComparison.Ordinal)
        && Models.TryGetValue(FindModel(version)!, out var model)
            ? LoggedColumns.Rename(version.Schema, model.Inputs)
            : version.Schema;

    public bool IsNamed(IEnumerable<DatasetColumn> schema) =>
        schema.Any(column => values.Names(column.Name));

    private IEnumerable<RowKey> OfRequests(string name)
    {
        var model = Models.GetValueOrDefault(name, new([], []));
        return OfFeatures(model.Inputs.Select(input => input.Feature))
            .Prepend(new(ScopeOfModel(name), KeyRole.Derived, model.KeyColumns));
    }

    private IEnumerable<RowKey> OfFeatures(IEnumerable<FeatureOrigin?> features) =>
        features
            .OfType<FeatureOrigin>()
            .Where(feature => Views.ContainsKey(feature.View) && !feature.Keys.Any(values.Names))
            .DistinctBy(feature => (feature.View, string.Join(',', feature.Keys)))
            .Select(feature => new RowKey(
                ScopeOfView(Views[feature.View]),
                KeyRole.Joined,
                feature.Keys
            ));

    private void Add((string, string) table, RowKey key)
    {
        var keys = _keys.TryGetValue(table, out var known) ? known : _keys[table] = [];
        if (!keys.Exists(other => (other.Scope, other.Role) == (key.Scope, key.Role)))
            keys.Add(key);
    }
}
