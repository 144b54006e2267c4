using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Retraining.Core.Rules;

/// <summary>
/// Gathers a challenger's predictions of the rows that its training held out. Its caller reads each of <see cref="ListRanges"/> in turn,
/// lets the version predict the rows of <see cref="SelectUnpredicted"/>, and passes each batch to <see cref="Add"/>.
/// </summary>
/// <param name="rows">The rows of its training.</param>
/// <param name="judged">The predictions of its judged fit; null if it has none, or they are lost.</param>
internal sealed class HeldOutChallenge(RetrainedTask task, DatasetManifest rows, JudgedRows? judged)
{
    private long _position;

    public ChallengeRows Scores { get; } = new(task, rows.Schema);

    /// <summary>Returns the ranges to read, newest first, until enough rows were added.</summary>
    public IEnumerable<ShardRange> ListRanges()
    {
        // The served model has learned the rows that its judged fit held out.
        if (judged is null && task.Version.Judged is not null)
            yield break;

        foreach (var range in rows.Shards.GetRanges().Reverse().TakeWhile(_ => !Scores.IsComplete))
        {
            _position = range.Position;
            yield return range;
        }
    }

    /// <summary>Returns the held-out rows of a batch for which no prediction is stored.</summary>
    public int[] SelectUnpredicted(DatasetBatch batch) =>
        judged is null
            ? Array.FindAll(batch.RowsOf(null), row => batch.Splits[row] == DatasetSplits.Test)
            : [];

    /// <summary>Adds the next batch of the current range.</summary>
    public void Add(DatasetBatch batch, IEnumerable<(int Row, PredictedValue Value)> predictions)
    {
        var stored = Array.FindAll(batch.RowsOf(null), row =>
            judged?.Contains(_position + row) is true
        );
        Scores.Add(
            batch,
            stored is []
                ? predictions
                : stored.Zip(task.Live.Evaluator.Decode(judged!.Take(_position, stored).Outputs))
        );
        _position += batch.Rows;
    }
}
