using OrleansMl.Contracts;

namespace OrleansMl.Core.Reports.Rows;

/// <summary>The rows that a model can score, with its predictions and an account of the others.</summary>
/// <param name="Rows">The scored rows.</param>
/// <param name="Predictions">Their predictions, all finite.</param>
/// <param name="Rejected">The number of rows that the model could not score.</param>
/// <param name="Reason">The reason for the first of those; null if there are none.</param>
/// <param name="Imputed">The number of missing values that were imputed.</param>
internal sealed record ScorableRows(
    ReportRows Rows,
    ReportPredictions Predictions,
    int Rejected,
    string? Reason,
    int Imputed
)
{
    /// <summary>Scores rows. A value that the model rejects costs only its row.</summary>
    public static ScorableRows Of(SessionModel model, ReportRows rows)
    {
        List<int> kept = [];
        List<ReportPredictions> parts = [];
        string? reason = null;
        var imputed = 0;
        foreach (var batch in Enumerable.Range(0, rows.Count).Chunk(model.BatchRows))
            Score(batch);

        var predictions = new ReportPredictions(
            [.. parts.SelectMany(part => part.Values)],
            parts is [{ Probabilities: not null }, ..]
                ? [.. parts.SelectMany(part => part.Probabilities!)]
                : null,
            parts.Count > 0 ? parts[^1].ClassCount : 0
        );
        return new(
            kept.Count == rows.Count ? rows : rows.Take([.. kept]),
            predictions,
            rows.Count - kept.Count,
            reason,
            imputed
        );

        void Score(int[] batch)
        {
            var read = model.Read(rows, batch);
            if (read.Refused is [var first, ..])
                reason ??= first.Text;
            if (read.Rows.Length == 0)
                return;

            try
            {
                parts.Add(RequireFinite(model.Predict(read.Tensors)));
                kept.AddRange(read.Rows);
                imputed += read.Imputed.Count;
            }
            catch (InvalidInputException) when (read.Rows.Length > 1)
            {
                Score(read.Rows[..(read.Rows.Length / 2)]);
                Score(read.Rows[(read.Rows.Length / 2)..]);
            }
            catch (InvalidInputException error)
            {
                reason ??= error.Message.TrimEnd('.');
            }
        }
    }

    private static ReportPredictions RequireFinite(ReportPredictions predictions) =>
        Array.TrueForAll(predictions.Values, double.IsFinite)
        && Array.TrueForAll(predictions.Probabilities ?? [], double.IsFinite)
            ? predictions
            : throw new InvalidInputException("the prediction is NaN or infinite");
}
