using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>
/// Counts the deleted predictions of models with continuous training by the hour. That happens in the deletion's transaction, so each
/// prediction is either stored or counted here, and storing one costs nothing more.
/// </summary>
internal static class ExpiredPredictions
{
    private const long Hour = TimeSpan.MillisecondsPerHour;

    public static void Add(SqlBatches sql, string model, IEnumerable<PredictionRecord> deleted)
    {
        foreach (var (hour, rows) in deleted.CountBy(row => row.Request.At / Hour))
            sql.Defer(
                new SqlStatement(
                    "INSERT INTO oml_expired_predictions (model, hour_begin, predictions) SELECT model, @begin, @predictions FROM oml_retraining WHERE model = @model ON CONFLICT (model, hour_begin) DO UPDATE SET predictions = oml_expired_predictions.predictions + excluded.predictions",
                    ("model", model),
                    ("begin", hour * Hour),
                    ("predictions", (long)rows)
                )
            );
    }

    /// <summary>Counts those of the hours that begin in a filter's period.</summary>
    public static async Task<long> CountAsync(SqlBatches sql, string model, RowFilter period) =>
        (
            await sql.QueryAsync(
                new SqlStatement(
                    "SELECT CAST(coalesce(sum(predictions), 0) AS bigint) FROM oml_expired_predictions WHERE model = @model AND hour_begin >= @begin AND hour_begin < @before",
                    ("model", model),
                    ("begin", period.From),
                    ("before", period.Before)
                ),
                row => row.GetInt64(0)
            )
        )[0];
}
