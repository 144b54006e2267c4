using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>Finds the predictions that are not stored yet. A retry and a repeated batch of a scoring job send theirs again.</summary>
internal static class NewPredictions
{
    /// <summary>
    /// Two silos can issue the same ID within one millisecond. The second prediction is then stored under a row number that no request has,
    /// where its key finds it.
    /// </summary>
    private const int CollisionOffset = 10_000;

    public static async Task<List<PredictionRecord>> FindAsync(
        PredictionSession session,
        IReadOnlyList<LoggedPrediction> predictions
    )
    {
        List<PredictionRecord> rows = new(predictions.Count);
        RequestHeader? request = null;
        foreach (var each in predictions)
        {
            if (request?.Describes(each) != true)
                request = RequestHeader.Of(
                    each.Id,
                    each.Version,
                    each.Reference,
                    each.At.ToUnixTimeMilliseconds()
                );
            rows.Add(
                PredictionRecord.Of(
                    request,
                    each.Row,
                    each.Value,
                    new(each.Inputs, each.Key),
                    each.Inputs is null ? RowState.Untracked : RowState.Pending
                )
            );
        }

        var (added, collided) = await SplitAsync(session, rows);
        var (renumbered, _) = await SplitAsync(
            session,
            collided.ConvertAll(row =>
                PredictionRecord.Of(
                    row.Request,
                    row.Row + CollisionOffset,
                    row.Value,
                    row.Served,
                    row.State
                )
            )
        );
        return [.. added, .. renumbered];
    }

    private static async Task<(
        List<PredictionRecord> Added,
        List<PredictionRecord> Collided
    )> SplitAsync(PredictionSession session, List<PredictionRecord> rows)
    {
        var known = await session.FindAsync(rows.Select(row => row.Identity));
        List<PredictionRecord> added = new(rows.Count);
        List<PredictionRecord> collided = [];
        foreach (var row in rows)
        {
            if (known.TryAdd(row.Identity, row))
                added.Add(row);
            else if (
                row.KeyHash != 0
                && known[row.Identity].KeyHash is var other
                && other != 0
                && other != row.KeyHash
            )
                collided.Add(row);
        }

        return (added, collided);
    }
}
