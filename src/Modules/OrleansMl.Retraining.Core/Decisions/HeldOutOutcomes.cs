using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>
/// Gathers the last rows that a version held out, which calibrate it until it has outcomes. If it has learned them afterwards, its own
/// errors on them are too small, so the predictions of its judged fit count. The caller passes the batches newest first.
/// </summary>
/// <param name="judged">The predictions of that fit; null if the served model has not learned the rows.</param>
internal sealed class HeldOutOutcomes(RetrainedTask task, DatasetColumn label, JudgedRows? judged)
{
    private const int MaxRows = 1_000;

    public List<(LoggedPrediction Prediction, GroundTruth Truth)> Rows { get; } = [];

    public bool IsComplete => Rows.Count >= MaxRows;

    /// <summary>Adds the judged rows of a batch, or returns the rows that the served model must predict for <see cref="Add"/>.</summary>
    /// <param name="position">That of its first row in the dataset.</param>
    public int[] Select(DatasetBatch batch, ColumnBatch labels, long position)
    {
        int[] rows =
        [
            .. batch
                .RowsOf(null)
                .Where(row =>
                    (judged?.Contains(position + row) ?? batch.Splits[row] != DatasetSplits.Train)
                    && RowId.TextOf(label, labels, row) is not null
                )
                .TakeLast(MaxRows - Rows.Count),
        ];
        if (judged is null || rows.Length == 0)
            return rows;

        Add(labels, rows.Zip(task.Live.Evaluator.Decode(judged.Take(position, rows).Outputs)));
        return [];
    }

    public void Add(ColumnBatch labels, IEnumerable<(int Row, PredictedValue Value)> predictions)
    {
        foreach (var (row, value) in predictions)
            Rows.Add(
                (
                    new("", row, task.Version.Id.Version, "", default, value),
                    new(RowId.TextOf(label, labels, row), null)
                )
            );
    }
}
