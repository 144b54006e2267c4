using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>
/// Keeps what the trials of a search have in common for the worker's next trial: the encoded table, its folds and their bins. A value
/// is the same whether it was kept or created again, so no score depends on the worker that computed it. Thread-safe.
/// </summary>
internal sealed class TableCache
{
    /// <summary>The fraction of the worker's memory limit that the values may take.</summary>
    private const double MaxMemoryFraction = 1.0 / 16;

    private readonly Store? _store;
    private readonly string _prefix;

    /// <summary>Creates an empty cache.</summary>
    public TableCache()
        : this(new Store(), "") { }

    private TableCache(Store? store, string prefix)
    {
        _store = store;
        _prefix = prefix;
    }

    /// <summary>A cache that keeps nothing.</summary>
    public static TableCache None { get; } = new(null, "");

    /// <summary>Returns the part of the cache for a job's table, after releasing the values of other datasets. Call it between jobs only.</summary>
    public TableCache For(TrainingJob job, TrainingPlan plan, MemoryBudget budget)
    {
        var dataset =
            $"{job.Dataset.Id}\n{string.Join('\n', job.Dataset.Shards.Select(shard => shard.Artifact))}";

        // Decoded images are deleted with the job that wrote them.
        var isKept =
            job.IsTrial
            && !plan.Model.DecodesImages()
            && plan is { CrossValidation: not null, Members: [], Continuation: null };
        if (!isKept || dataset != _store!.Dataset)
            _store!.Reset(dataset, (long)(budget.Limit * MaxMemoryFraction));

        return isKept
            ? Within($"{LayoutOf(plan.Model)} {plan.CrossValidation} {plan.Trainer.Seed}")
            : None;
    }

    /// <summary>Returns the part of the cache whose keys start with a prefix.</summary>
    public TableCache Within(string prefix) =>
        _store is null ? this : new(_store, $"{_prefix}{prefix}\n");

    /// <summary>Returns the value of a key. A missing value is created, and kept if it fits.</summary>
    public T GetOrAdd<T>(string key, Func<T> create, Func<T, long> bytesOf)
        where T : class
    {
        if (_store?.Find(_prefix + key) is T kept)
            return kept;

        var value = create();
        _store?.TryAdd(_prefix + key, value, bytesOf(value));
        return value;
    }

    /// <summary>Returns whether the cache keeps a value, and will dispose it.</summary>
    public bool Owns(object value) => _store?.Contains(value) ?? false;

    /// <summary>Describes how a model encodes rows, without its layers and hyperparameters.</summary>
    private static string LayoutOf(ModelPlan model)
    {
        var columns = new ModelPlan(
            [.. model.Inputs.Select(input => input with { Encoder = [], Width = 0 })],
            [],
            0,
            [.. model.Heads.Select(head => head with { Layers = [] })]
        );
        var groups = InputGroup
            .Of(model)
            .Select(group => $"{group.Inputs.Count}{group.IsForTrees}");
        var weights = string.Join(',', model.Heads.Select(head => head.SampleWeight));
        return $"{string.Concat(groups)} {weights} {PlanFile.Write(columns)}";
    }

    private sealed class Store
    {
        private readonly Lock _lock = new();
        private readonly Dictionary<string, object> _values = [];
        private long _freeBytes;

        public string? Dataset { get; private set; }

        public void Reset(string dataset, long freeBytes)
        {
            lock (_lock)
            {
                foreach (var value in _values.Values.OfType<IDisposable>())
                    value.Dispose();
                _values.Clear();
                Dataset = dataset;
                _freeBytes = freeBytes;
            }
        }

        public object? Find(string key)
        {
            lock (_lock)
                return _values.GetValueOrDefault(key);
        }

        public bool Contains(object value)
        {
            lock (_lock)
                return _values.ContainsValue(value);
        }

        public void TryAdd(string key, object value, long bytes)
        {
            bytes += sizeof(char) * key.Length;
            lock (_lock)
            {
                if (bytes <= _freeBytes && _values.TryAdd(key, value))
                    _freeBytes -= bytes;
            }
        }
    }
}
