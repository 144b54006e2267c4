using System.IO.Hashing;
using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Tasks.Recommendations;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Values;

namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>Reads a dataset's events, with their times as the view of histories reads them.</summary>
internal sealed class InteractionReader(
    AttemptContext context,
    IDatasetReader reader,
    HeadPlan head,
    Action beat
)
{
    /// <summary>The neighbors of more items would not fit into one ONNX file.</summary>
    public const int MaxItems = 2_000_000;

    /// <summary>An event, its sort key, and its place in the sequences that are counted.</summary>
    private const int BytesPerEvent = Interaction.Bytes + 24;

    private const int UserColumn = 0;
    private const int ItemColumn = 1;
    private const int TimeColumn = 2;

    private readonly TrainingJob _job = context.Job;
    private readonly RecommendationPlan _plan = (RecommendationPlan)head.Task!;
    private readonly List<(string Id, ulong Hash)> _items = [];
    private readonly Dictionary<string, int> _byText = [];
    private readonly Dictionary<long, int> _byInteger = [];

    /// <summary>Reads all events.</summary>
    public Interactions ReadAll() => Read(since: null, users: null, known: []);

    /// <summary>Reads the rows that were added after a dataset version, and the earlier events of their users.</summary>
    /// <param name="known">The items of the version that has counted the earlier events.</param>
    public Interactions ReadSince(int since, IReadOnlyList<string> known)
    {
        HashSet<ulong> users = [];
        foreach (var batch in _job.ReadRowsSince(reader, [_plan.User], since))
            users.UnionWith(
                Enumerable
                    .Range(0, batch.Rows)
                    .Select(row => HashOf(batch.Columns[0], row))
                    .OfType<ulong>()
            );
        return Read(since, users, known);
    }

    private static ulong HashOf(string id) =>
        XxHash3.HashToUInt64(MemoryMarshal.AsBytes(id.AsSpan()));

    private static ulong? HashOf(ColumnBatch users, int row) =>
        IsMissing(users, row) ? null
        : users.Texts is { } texts ? HashOf(ValueText.ToKey(texts[row]!))
        : new SplitMix64((ulong)users.Integers![row]).Next();

    private static bool IsMissing(ColumnBatch ids, int row) =>
        ids.Texts is { } texts ? string.IsNullOrWhiteSpace(texts[row]) : ids.Missing?[row] is true;

    private Interactions Read(int? since, HashSet<ulong>? users, IReadOnlyList<string> known)
    {
        RequireMemory(_job.Dataset.Rows);
        foreach (var id in known)
            IndexOf(id);

        // The pages of an update's unused capacity are never touched.
        var events = GC.AllocateUninitializedArray<Interaction>((int)_job.Dataset.Rows);
        var count = 0;
        var position = -1;
        var incomplete = 0;
        var time = _job.Dataset.Schema.FirstOrDefault(column => column.Name == _plan.Time);
        var unitsPerSecond = time is null ? 1 : EventTimes.FindUnitsPerSecond(_job.Dataset, time);
        var microsecondsPerUnit = (double)(TimeSpan.MicrosecondsPerSecond / unitsPerSecond);
        foreach (var (batch, version) in ReadBatches())
        {
            beat();
            var stage = version <= since ? Stage.Counted : Stage.Training;
            var items = batch.Columns[ItemColumn];
            var times = time is null ? null : EventTimes.ToDates(time, batch.Columns[TimeColumn]);
            for (var row = 0; row < batch.Rows; row++)
            {
                position++;
                var at = (times?.NumberAt(row) ?? 0) / microsecondsPerUnit;
                if (
                    HashOf(batch.Columns[UserColumn], row) is not { } user
                    || IsMissing(items, row)
                    || !double.IsFinite(at)
                )
                {
                    incomplete += stage is Stage.Counted ? 0 : 1;
                    continue;
                }
                if (users?.Contains(user) is false)
                    continue;

                var item = IndexOf(items, row);
                events[count++] = new()
                {
                    User = user,
                    Time = at,
                    Item = item,
                    Order = (uint)new SplitMix64(user ^ _items[item].Hash).Next(),
                    Position = position,
                    Stage = stage,
                    IsInterest = _plan.Interest?.IsMet(batch.Columns[^1], row) ?? true,
                };
            }
        }
        return new(events.AsMemory(0, count), [.. _items.Select(item => item.Id)], beat)
        {
            IncompleteRows = incomplete,
            MicrosecondsPerUnit = microsecondsPerUnit,
        };
    }

    private IEnumerable<(DatasetBatch Batch, int Version)> ReadBatches()
    {
        string[] columns =
        [
            .. new[]
            {
                _plan.User,
                head.Column,
                _plan.Time,
                _plan.Interest?.Column,
            }.OfType<string>(),
        ];
        return from shard in _job.ShardPaths.Zip(_job.Dataset.Shards)
            let runs = shard.Second.GetRuns()
            from read in shard.Second.CutAtRuns(
                reader.ReadShard(shard.First, _job.Dataset.Schema, columns)
            )
            select (read.Batch, runs[read.Run].SinceVersion);
    }

    private int IndexOf(ColumnBatch items, int row)
    {
        if (items.Texts is { } texts)
            return IndexOf(ValueText.ToKey(texts[row]!));

        ref var index = ref CollectionsMarshal.GetValueRefOrAddDefault(
            _byInteger,
            items.Integers![row],
            out var exists
        );
        if (!exists)
            index = IndexOf(CategoryText.Of(null, items, row)!);
        return index;
    }

    private int IndexOf(string id)
    {
        ref var index = ref CollectionsMarshal.GetValueRefOrAddDefault(_byText, id, out var exists);
        if (exists)
            return index;

        if (_items.Count == MaxItems)
            throw new InvalidInputException(
                $"A recommender can have at most {MaxItems:N0} items, but '{head.Column}' has more distinct values."
            );
        index = _items.Count;
        _items.Add((id, HashOf(id)));
        return index;
    }

    private void RequireMemory(long rows)
    {
        var most = Math.Min(Array.MaxLength, context.Budget.AvailableBytes / BytesPerEvent);
        if (rows > most)
            throw new InvalidInputException(
                $"{_job.Dataset.Id} has {rows:N0} rows, but a recommender can count at most {most:N0} within {context.Budget}. Raise the limit, or train on recent events only."
            );
    }
}
