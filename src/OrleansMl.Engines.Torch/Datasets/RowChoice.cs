using System.Collections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>
/// Which rows of a dataset a training keeps. Of the training rows of before its start, it draws some by the seed, as many of each class;
/// the first output's column alone is read for that.
/// </summary>
internal sealed class RowChoice
{
    /// <summary>Rows of before that are looked at where none is learnt again.</summary>
    private const int Sample = 1_000;

    private readonly int _since;
    private readonly BitArray? _heldOutBefore;
    private readonly HashSet<long> _drawn = [];

    private RowChoice(int since, BitArray? heldOutBefore, long newRows)
    {
        _since = since;
        _heldOutBefore = heldOutBefore;
        New = newRows;
    }

    /// <summary>Training rows that are new.</summary>
    public long New { get; }

    /// <summary>Training rows of before that are kept.</summary>
    public int Earlier => _drawn.Count;

    /// <summary>Training rows by class, kept or not; a single class where a number is predicted.</summary>
    public IReadOnlyDictionary<string, long> Classes { get; private init; } =
        new Dictionary<string, long>();

    /// <summary>Whether a training row is kept, and whether it is one of before.</summary>
    /// <param name="version">The dataset version that brought it.</param>
    /// <param name="place">Its place among all rows.</param>
    public (bool Kept, bool Earlier) Of(int version, long place) =>
        version > _since || _heldOutBefore?[(int)place] == true
            ? (true, false)
            : (_drawn.Contains(place), true);

    /// <summary>Chooses; null where all rows are learnt from.</summary>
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
        var most =
            continuation.Replay > 0 ? continuation.Replay
            : continuation.Consolidation > 0 ? Sample
            : 0;
        var (classes, earlier) = (
            new Dictionary<string, long>(),
            new Dictionary<string, PriorityQueue<long, ulong>>()
        );
        var (place, newRows) = (0L, 0L);
        var heldOutBefore = NewlyTrainableRows.Find(
            reader,
            continuation.Start,
            dataset,
            shards,
            stop
        );
        // Without labels any column counts the rows.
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
                        dataset.Shards[i].SinceVersion > since
                        || heldOutBefore?[(int)place] == true
                    )
                        newRows++;
                    else if (most > 0)
                        Add(label, place);
                }
            }
        }
        var choice = new RowChoice(since, heldOutBefore, newRows) { Classes = classes };
        choice.Draw(earlier, most);
        return choice;

        void Add(string label, long row)
        {
            if (!earlier.TryGetValue(label, out var drawn))
                earlier[label] = drawn = new();
            // The rows with the largest numbers stay: whatever comes later, the choice among those so far is the same.
            var number = SplitMix64.For(seed, RandomPurpose.Replay, row).Next();
            if (drawn.Count < most)
                drawn.Enqueue(row, number);
            else
                drawn.EnqueueDequeue(row, number);
        }
    }

    /// <summary>The class of a row as the first output sees it.</summary>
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

    /// <summary>As many of each class; what a rare one lacks, the others have more.</summary>
    private void Draw(Dictionary<string, PriorityQueue<long, ulong>> earlier, int most)
    {
        var left = most;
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
