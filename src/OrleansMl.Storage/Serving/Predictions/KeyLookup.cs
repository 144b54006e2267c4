using OrleansMl.Core.Monitoring.Quality;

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

                    var (row, isAmbiguous) = KeyCases.Match([.. found[key.Hash]], reports[index]);
                    return new(row.Request.Id, row.Row, isAmbiguous);
                }
            ),
        ];
    }

    private static bool NeedsOlder(IEnumerable<PredictionRecord> recent, KeyedReport report) =>
        recent.Count() >= KeyCases.RecentBlocks
        && (report.IsCorrection || !recent.Any(row => row.State.HasReport));
}
