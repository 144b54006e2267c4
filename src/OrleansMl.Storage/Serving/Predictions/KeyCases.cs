using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Storage.Blocks;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>
/// The one rule that joins an outcome to a prediction of its key, for reports and defaults alike. A key's predictions are one case until it
/// has an outcome, which belongs to the latest of them. The next prediction begins a new case. All methods take a key's rows, oldest first.
/// </summary>
internal static class KeyCases
{
    /// <summary>A key's newest blocks, which mostly have its last report.</summary>
    public const int RecentBlocks = 3;

    /// <summary>How far back a report looks otherwise.</summary>
    public const int MaxBlocks = 32;

    private const int RememberedReports = 8;

    /// <summary>Returns the row that stands for the key's latest case.</summary>
    public static PredictionRecord FindCurrent(IReadOnlyList<PredictionRecord> rows) =>
        rows[^1].State.Outcome is RowOutcome.Open
        && rows.LastOrDefault(row => row.State.Outcome is not RowOutcome.Open) is { } closed
        && Covers(closed, rows[^1])
            ? closed
            : rows[^1];

    /// <summary>Returns the row that a report is about. It is ambiguous if it may as well be the outcome of a new case.</summary>
    public static (PredictionRecord Row, bool IsAmbiguous) Match(
        IReadOnlyList<PredictionRecord> rows,
        KeyedReport report
    )
    {
        if (report.Id is { } id && rows.Any(row => row.State.Reports.Count > 0))
        {
            var hash = HashOf(id);
            if (rows.FirstOrDefault(row => row.State.Reports.Contains(hash)) is { } own)
                return (own, false);
        }

        var current = FindCurrent(rows);
        if (
            current.State.HasReport
            || rows.LastOrDefault(row => row.State.HasReport) is not { } last
        )
            return (current, false);
        if (report.IsCorrection)
            return (current.State.IsDefault ? current : last, false);

        var isEqual = (last.State.Label, last.State.Actual) == (report.Label, report.Actual);
        return report.Id is null && isEqual ? (last, true) : (current, false);
    }

    /// <summary>Adds a report's ID to the row that it is about. A new case inherits the key's earlier ones, so lookups need only recent rows.</summary>
    public static void Remember(
        IReadOnlyList<PredictionRecord> rows,
        PredictionRecord row,
        string id
    )
    {
        var hash = HashOf(id);
        var known = row.State.Reports is []
            ? rows.LastOrDefault(other => other.State.Reports.Count > 0)?.State.Reports ?? []
            : row.State.Reports;
        if (!known.Contains(hash))
            row.State = row.State with
            {
                Reports = [.. known.TakeLast(RememberedReports - 1), hash],
            };
    }

    /// <summary>
    /// Returns the open rows that get the default outcome once their waiting time has ended. A case ends one waiting time after its first
    /// prediction at the latest, or a key that is predicted daily would only ever have reported outcomes. A case gets no default if a
    /// report arrived within the waiting time of its row, or if it lies within that of a default.
    /// </summary>
    public static HashSet<PredictionRecord> FindSilent(
        IReadOnlyList<PredictionRecord> rows,
        long wait
    )
    {
        var nextReport = new long[rows.Count];
        var arrival = long.MaxValue;
        for (var i = rows.Count - 1; i >= 0; i--)
        {
            nextReport[i] = arrival;
            if (rows[i].State.HasReport)
                arrival = Math.Min(arrival, rows[i].State.KnownAt ?? rows[i].Request.At);
        }

        HashSet<PredictionRecord> silent = [];
        PredictionRecord? closed = null;
        long? begin = null;
        foreach (var (i, row) in rows.Index())
        {
            var at = row.Request.At;
            begin ??= at;
            var isOpen = row.State.Outcome is RowOutcome.Open;
            if (isOpen && i + 1 < rows.Count && rows[i + 1].Request.At - begin < wait)
                continue;

            begin = null;
            var isCovered =
                closed is not null
                && (closed.State.HasReport ? Covers(closed, row) : at - closed.Request.At < wait);
            if (isOpen && (isCovered || nextReport[i] < at + wait || !row.State.IsUncollected))
                continue;

            closed = row;
            if (isOpen)
                silent.Add(row);
        }

        return silent;
    }

    /// <summary>
    /// Checks whether a later, open row belongs to the case of a row with an outcome. A report by key went to the latest row, so only one
    /// by ID needs the clocks of two silos.
    /// </summary>
    private static bool Covers(PredictionRecord closed, PredictionRecord later) =>
        later.State.IsSuperseded
        || (!closed.State.IsByKey && closed.State.KnownAt > later.Request.At);

    private static long HashOf(string id) => (long)BlockIndex.Hash(id);
}
