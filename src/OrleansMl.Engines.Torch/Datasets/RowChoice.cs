using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Selects the rows to train on. Samples rows that predate the base version by seed, equally per class, reading only the first output's column.</summary>
internal sealed class RowChoice
{
    /// <summary>The number of old rows to sample when replay is off.</summary>
    private const int Sample = 1_000;

    private readonly int _since;
    private readonly long[] _heldOutBefore;
    private readonly HashSet<long> _drawn = [];

    private RowChoice(int since, long[] heldOutBefore, long newRows)
    {
        _since = since;
        _heldOutBefore = heldOutBefore;
        New = newRows;
    }

    /// <summary>The number of new training rows.</summary>
    public long New { get; }

    /// <summary>The number of old training rows kept.</summary>
    public int Earlier => _drawn.Count;

    /// <summary>Training rows by class, kept or not; a single class where a number is predicted.</summary>
    public IReadOnlyDictionary<string, long> Classes { get; private init; } =
        new Dictionary<string, long>();

    /// <summary>Returns whether a training row is kept and whether it is old.</summary>
    /// <param name="version">The dataset version that added the row.</param>
    /// <param name="place">The row's index in the dataset.</param>
    public (bool Kept, bool Earlier) Of(int version, long place) =>
        version > _since || Array.BinarySearch(_heldOutBefore, place) >= 0
            ? (true, false)
            : (_drawn.Contains(place), true);

    /// <summary>Selects the rows; returns null if all are used.</summary>
    public static RowChoice? Choose(
        IDatasetReader reader,
        ModelPlan plan,
        Continuation? continuation,
        DatasetManifest dataset,
        IReadOnlyList<string> shards,
        long seed,
        CancellationToken stop
    )
    {
        if (continuation is not { Since: { } since })
            return null;
        var max =
            continuation.Replay > 0 ? continuation.Replay
            : continuation.Consolidation > 0 ? Sample
            : 0;
        var classes = new Dictionary<string, long>();
        var earlier = new Dictionary<string, PriorityQueue<long, ulong>>();
        var runs = new RunIndex(dataset.Shards);
        var place = 0L;
        var newRows = 0L;
        var heldOutBefore = NewlyTrainableRows.Find(
            reader,
            continuation.Start,
            dataset,
            shards,
            stop
        );
        // Without labels, any column serves to count the rows.
        var column = plan.Predicting() is [var first, ..] ? first.Column : plan.Inputs[0].Column;
        for (var i = 0; i < shards.Count; i++)
        {
            foreach (var batch in reader.ReadShard(shards[i], dataset.Schema, [column]))
            {
                stop.ThrowIfCancellationRequested();
                for (var row = 0; row < batch.Rows; row++, place++)
                {
                    if (
                        batch.Splits[row] != 0
                        || TableColumnWriter.IsMissing(batch.Columns[0], row)
                    )
                        continue;
                    var label = ClassOf(plan.Heads[0], batch.Columns[0], row);
                    classes[label] = classes.GetValueOrDefault(label) + 1;
                    if (
                        runs.At(place).SinceVersion > since
                        || Array.BinarySearch(heldOutBefore, place) >= 0
                    )
                        newRows++;
                    else if (max > 0)
                        Add(label, place);
                }
            }
        }
        var choice = new RowChoice(since, heldOutBefore, newRows) { Classes = classes };
        choice.Draw(earlier, max);
        return choice;

        void Add(string label, long row)
        {
            if (!earlier.TryGetValue(label, out var drawn))
            {
                drawn = new();
                earlier[label] = drawn;
            }
            // Keep the rows with the largest random keys, so that later rows do not change the ranking of earlier ones.
            var number = SplitMix64.For(seed, RandomPurpose.Replay, row).Next();
            if (drawn.Count < max)
                drawn.Enqueue(row, number);
            else
                drawn.EnqueueDequeue(row, number);
        }
    }

    /// <summary>Returns a row's class for the first output.</summary>
    public static string ClassOf(HeadPlan head, ColumnBatch column, int row) =>
        head.Type switch
        {
            Core.Training.Configuration.Features.FeatureType.Category => CategoryText.Of(
                head.Source,
                column,
                row
            ) ?? "",
            Core.Training.Configuration.Features.FeatureType.Binary => TableColumnWriter.IsTrue(
                head,
                column,
                row,
                row
            )
                ? "true"
                : "false",
            _ => "",
        };

    /// <summary>Samples equally per class, giving a rare class's unused quota to the others.</summary>
    private void Draw(Dictionary<string, PriorityQueue<long, ulong>> earlier, int max)
    {
        var left = max;
        var classes = earlier.Values.OrderBy(drawn => drawn.Count).ToList();
        for (var i = 0; i < classes.Count; i++)
        {
            var share = Math.Min(classes[i].Count, left / (classes.Count - i));
            while (classes[i].Count > share)
                classes[i].Dequeue();
            left -= share;
            _drawn.UnionWith(classes[i].UnorderedItems.Select(item => item.Element));
        }
    }
}
