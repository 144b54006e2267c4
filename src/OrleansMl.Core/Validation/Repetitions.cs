using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Validation;

/// <summary>Detects duplicates within the new rows, or between the new and reference rows.</summary>
internal static class Repetitions
{
    // The minimum duplicate rate relative to the reference.
    private const double MinRatio = 1.5;
    private const double MinShare = 0.02;

    public static DataAnomaly? Find(RowCounts rows, RowCounts before)
    {
        var known = rows.Known.Count;
        var shared = before.Repeated.RepeatedRows;
        var usual = (double)shared / Math.Max(1, before.Repeated.Rows);
        // Reference duplicates occur in pairs, which halves the effective sample size.
        if (
            known > MinRatio * usual * rows.Rows
            && TwoSampleTests.Of(known, rows.Rows, shared / 2, before.Repeated.Rows / 2)
                < TwoSampleTests.FalseAlarmRate
        )
            return Anomaly((double)known / rows.Rows, "are already in the dataset", rows.Known);
        foreach (
            var (here, there) in new[]
            {
                (rows.Repeated, before.Repeated),
                (rows.Threes, before.Threes),
            }
        )
        {
            var size = Math.Min(here.Rows, there.Rows);
            var pValue = TwoSampleTests.OfPairs(
                (long)here.ExpectedRepeats(here.Rows),
                here.Rows,
                (long)there.ExpectedRepeats(there.Rows),
                there.Rows
            );
            if (
                here.ExpectedRepeats(size) < MinRatio * there.ExpectedRepeats(size)
                || pValue > TwoSampleTests.FalseAlarmRate / 2
            )
                continue;
            usual = there.ExpectedRepeats(size) / Math.Max(1, size);
            return Again();
        }
        // Small batches have few duplicates, but where duplicates are rare, a repeated run of three rows is significant.
        var byChance = Math.Pow(rows.Rows, 2) * Math.Pow(before.Repeated.MatchProbability, 3);
        return
            before.Threes.RepeatedRows == 0
            && rows.Threes.RepeatedRows > MinShare * rows.Threes.Rows
            && byChance < TwoSampleTests.FalseAlarmRate
            ? Again()
            : null;

        DataAnomaly Again() =>
            Anomaly(
                rows.Repeated.ExpectedRepeats(rows.Repeated.Rows) / rows.Repeated.Rows,
                "are duplicates of other new rows",
                rows.Again
            );

        DataAnomaly Anomaly(double share, string what, RowExamples some) =>
            new()
            {
                Kind = AnomalyKind.RepeatedRows,
                Text =
                    $"{share * rows.Rows:#,0} of {rows.Rows:#,0} rows {what} ({share * 100:0.#} %). Were some rows added twice?",
                Figure = share,
                Limit = usual,
                Examples = some.Examples,
            };
    }
}
