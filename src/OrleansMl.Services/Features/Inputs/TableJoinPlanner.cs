using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Features;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>Decides how the rows of one table get the features of one model version. Use it once.</summary>
/// <param name="views">Finds views with their tables.</param>
/// <param name="store">The published views.</param>
/// <param name="requirement">The model's data requirement.</param>
/// <param name="signature">The inputs that rows must fill.</param>
/// <param name="table">The rows.</param>
internal sealed class TableJoinPlanner(
    FeatureViews views,
    FeatureStore store,
    DataRequirement requirement,
    ModelSignature signature,
    RowSource table
)
{
    /// <summary>Each row of a busy user has that user's whole history, which can take megabytes.</summary>
    private const int MaxRowsWithHistories = 32;

    private readonly Dictionary<string, DatasetColumn> _columns = table
        .Schema.DistinctBy(column => column.Name)
        .ToDictionary(column => column.Name);

    private readonly List<DatasetColumn> _read = [];
    private readonly List<DatasetColumn> _features = [];
    private readonly List<string> _sources = [];
    private readonly List<ViewLookup> _lookups = [];
    private readonly Dictionary<string, int> _present = [];
    private readonly Dictionary<string, int> _keys = [];

    // A view's time column that holds Unix times. The rows' column of that name may then hold them too.
    private DatasetColumn? _numericTime;
    private bool _readsHistories;

    /// <summary>Plans the join; null if no input is looked up in a view. It opens nothing yet.</summary>
    /// <exception cref="InvalidInputException">The table lacks a key column, or its time column does not hold dates.</exception>
    public async Task<TableJoin?> PlanAsync(CancellationToken cancellationToken)
    {
        // Features that another model computes are not in the signature: the predictor adds them.
        var inputs = signature.Inputs.ToDictionary(input => input.Name);
        var features = requirement
            .Inputs.Where(input => input.Feature is not null && inputs.ContainsKey(input.Input))
            .DistinctBy(input => input.Column)
            .ToList();
        if (features.Count == 0)
            return null;

        foreach (var feature in features)
            AddIfPresent(feature, inputs[feature.Input]);
        foreach (var view in features.GroupBy(input => FeatureGroups.KeyOf(input.Feature!)))
            await AddViewAsync([.. view], cancellationToken);

        // Rows that supply their features need no key, but the payload log records it.
        foreach (var key in features.SelectMany(feature => feature.Feature!.Keys))
        {
            if (
                !_keys.ContainsKey(key)
                && Find(key) is { } column
                && FeatureColumns.Holds(column.Kind)
            )
                AddKey(key, ColumnKind.Text);
        }

        return new TableJoin
        {
            Time = AddDate(requirement.Time),
            TimeColumn = requirement.Time,
            Now = store.MomentOf(table.Now),
            Read = _read,
            Features = _features,
            Sources = _sources,
            MaxRows = _readsHistories ? MaxRowsWithHistories : int.MaxValue,
            Lookups = _lookups,
            Present = _present,
            Keys = _keys,
        };
    }

    private void AddIfPresent(InputSource feature, TensorSignature input)
    {
        if (Find(feature.Column) is not { } column)
            return;
        // A column of the same name that another view version filled is not this model's feature.
        if (column.Feature is { } origin && !FeatureGroups.AreSame(origin, feature.Feature!))
            return;
        _present[feature.Column] = Add(table.ReadFor(input, column));
    }

    private async Task AddViewAsync(List<InputSource> features, CancellationToken cancellationToken)
    {
        var origin = features[0].Feature!;
        var absentKey = origin.Keys.FirstOrDefault(key => Find(key) is null);

        // The missing values of an earlier join stay missing, and without keys nothing can be looked up.
        List<InputSource> wanted = [];
        foreach (var feature in features)
        {
            if (
                _present.TryGetValue(feature.Column, out var place)
                && (
                    absentKey is not null
                    || _read[place].Feature is not null
                    || _read[place].Kind is ColumnKind.Vector
                )
            )
                _features.Add(_read[place] with { Name = feature.Column });
            else
                wanted.Add(feature);
        }
        if (wanted.Count == 0)
            return;
        if (absentKey is not null)
            throw new InvalidInputException(
                $"{table.Name} has no key column '{absentKey}'. The model uses this key to look up '{wanted[0].Column}' in feature view {origin.View}. Add the key column, or supply the feature values as columns."
            );

        var served = await FindOnlineAsync(origin.View, cancellationToken);
        var view = served?.View ?? await FindOfflineAsync(origin.View, cancellationToken);
        _readsHistories |= view.Root?.Document.HasHistory is true;
        _numericTime ??= view.Plan?.Time is { Kind: not ColumnKind.Date } time ? time : null;
        List<DatasetColumn> found = [.. wanted.Select(feature => ColumnOf(feature, view))];
        _features.AddRange(found.Select(Filled));
        _lookups.Add(
            new ViewLookup(
                served is null
                    ? new OfflineViewReader(views, view, found)
                    : new OnlineViewReader(store, [.. wanted.Select(feature => feature.Feature!)]),
                found,
                [.. origin.Keys.Zip(ViewLookup.KeyKindsOf(view), AddKey)],
                AddDate(origin.OwnEventTime)
            )
        );
    }

    // An offline read of a topic's view first stores the topic's new events, which a single upload must not cause.
    private async Task<ServedView?> FindOnlineAsync(
        string view,
        CancellationToken cancellationToken
    )
    {
        if (!table.IsFile)
            return null;

        var served = (await store.GetAsync([view], cancellationToken)).Find(view);
        var root = served;
        while (root.Of is { } source)
            root = source;
        return root.Tail is null ? null : served;
    }

    private async Task<ResolvedFeatureView> FindOfflineAsync(
        string view,
        CancellationToken cancellationToken
    )
    {
        var pinned = table
            .FeatureSources?.SkipWhile(source => source != LineageNodeIds.OfView(view))
            .ToList();
        var pins = new FeaturePins(pinned is { Count: > 0 } ? pinned : null);
        var found = await views.FindAsync(
            new FeatureSelection { View = view },
            pins,
            cancellationToken
        );
        _sources.AddRange(pins.Things);
        return found;
    }

    private static DatasetColumn ColumnOf(InputSource feature, ResolvedFeatureView view) =>
        view.ColumnOf(feature.Feature!.Name) with
        {
            Name = feature.Column,
            Nullable = true,
            Feature = feature.Feature,
        };

    private DatasetColumn Filled(DatasetColumn found)
    {
        if (!_present.TryGetValue(found.Name, out var place))
            return found;

        RequireSingleValues(_read[place]);
        return found with { Kind = FeatureCells.CommonKind(_read[place].Kind, found.Kind) };
    }

    private int AddKey(string name, ColumnKind kindInView)
    {
        var key = Find(name)!;
        RequireSingleValues(key);
        if (!table.IsFile)
        {
            _keys[name] = Add(key);
            return _keys[name];
        }

        // Text keeps leading zeros; dates need the file's own date order.
        _keys[name] = Add(
            key with
            {
                Kind = kindInView is ColumnKind.Date ? ColumnKind.Date : ColumnKind.Text,
            }
        );
        return _keys[name];
    }

    private int? AddDate(string? name)
    {
        if (name is null || Find(name) is not { } column)
            return null;
        var allowsNumbers = name == _numericTime?.Name;
        if (!table.IsFile)
            return Add(FeatureColumns.Time(table.Name, table.Schema, column.Name, allowsNumbers));

        return Add(
            column with
            {
                Kind =
                    allowsNumbers && column.Kind is not ColumnKind.Date
                        ? _numericTime!.Kind
                        : ColumnKind.Date,
            }
        );
    }

    private int Add(DatasetColumn column)
    {
        _read.Add(column);
        return _read.Count - 1;
    }

    /// <summary>Finds a training column in the table, by its own name or by that of the input that was trained on it.</summary>
    private DatasetColumn? Find(string name)
    {
        if (_columns.TryGetValue(name, out var column))
            return column;

        var input = requirement.Inputs.FirstOrDefault(input => input.Column == name)?.Input;
        return input is null || requirement.Inputs.Any(other => other.Column == input)
            ? null
            : _columns.GetValueOrDefault(input);
    }

    private void RequireSingleValues(DatasetColumn column)
    {
        if (!FeatureColumns.Holds(column.Kind))
            throw new InvalidInputException(
                $"Column '{column.Name}' of {table.Name} holds {FeatureColumns.Describe(column.Kind)}; the model expects one value per row."
            );
    }
}
