using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes.Tables;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>Finds the predictions that reports by key are about.</summary>
internal static class KeyLookup
{
    public static async Task<KeyMatch?[]> MatchAsync(
        PredictionSession session,
        IReadOnlyList<KeyedReport> reports
    )
    {
        (UInt128 Hash, string? Text)[] keys =
        [
            .. reports.Select(report => (PredictionTerms.HashKey(report.Key), report.Key)),
        ];
        var recent = await session.FindByKeysAsync(keys, KeyCases.RecentBlocks);
        var older = await session.FindByKeysAsync(
            [.. keys.Where((key, index) => NeedsOlder(recent[key.Hash], reports[index]))],
            KeyCases.MaxBlocks
        );
        return
        [
            .. keys.Select(
                KeyMatch? (key, index) =>
                {
                    var found = older.Contains(key.Hash) ? older : recent;
                    if (!found.Contains(key.Hash))
                        return null;

                    var (row, isAmbiguous) = KeyCases.Match(
                        SelectOwn([.. found[key.Hash]], reports[index]),
                        reports[index]
                    );
                    return new(row.Request.Id, row.Row, isAmbiguous);
                }
            ),
        ];
    }

    public static async Task<IReadOnlyList<KeyedPrediction>> FindCasesAsync(
        PredictionSession session,
        IReadOnlyList<string> keys
    )
    {
        (UInt128 Hash, string? Text)[] hashed =
        [
            .. keys.Select(key => (PredictionTerms.HashKey(key), key)),
        ];
        var histories = await session.FindByKeysAsync(hashed, KeyCases.MaxBlocks);
        return
        [
            .. from key in hashed
            where histories.Contains(key.Hash)
            let current = KeyCases.FindCurrent([.. histories[key.Hash]])
            from row in histories[key.Hash]
            where row == current || row.State.Outcome is not RowOutcome.Open
            select new KeyedPrediction(
                row.Prediction with
                {
                    Key = key.Text,
                },
                AwaitsReport: row == current
                    && row.State is { HasReport: false, Stage: not RowStage.Untracked },
                AwaitsCycle: RowKind.Joined.Includes(row.State)
            ),
        ];
    }

    /// <summary>Returns a key's predictions of the report's label, or else all, of which the latest is then mismatched.</summary>
    private static List<PredictionRecord> SelectOwn(
        List<PredictionRecord> rows,
        KeyedReport report
    ) => rows.FindAll(row => Fits(row, report)) is [_, ..] own ? own : rows;

    private static bool Fits(PredictionRecord row, KeyedReport report) =>
        report.Fits?.Invoke(row.Request.Version) is not false;

    private static bool NeedsOlder(IEnumerable<PredictionRecord> recent, KeyedReport report) =>
        recent.Count() >= KeyCases.RecentBlocks
        && (report.IsCorrection || !recent.Any(row => row.State.HasReport && Fits(row, report)));
}
