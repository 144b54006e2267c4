using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting.Repeats;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>Finds held-out rows that also occur in training, beyond what chance explains.</summary>
internal static class OverlapCheck
{
    private const int MinRows = 3;

    /// <summary>By how much held-out rows must repeat more often than training rows do.</summary>
    private const double MinCopiedFraction = 0.02;

    private const double MinStandardErrors = 4;

    /// <summary>The fraction of held-out rows that must be copies. Some rows that are equal by chance look like copies, so this is generous.</summary>
    private const double MinDuplicatedFraction = 0.2;

    /// <summary>Returns the columns in which two rows must agree to be the same row, the inputs first.</summary>
    public static IEnumerable<DatasetColumn> ComparedColumns(CheckedData data) =>
        data
            .Inputs.Concat(data.Targets.Select(target => data.Column(target.Column)))
            .Append(data.SplitTime)
            .OfType<DatasetColumn>()
            .DistinctBy(column => column.Name);

    /// <summary>Checks the counts of the training rows, whose other table is the held-out split.</summary>
    public static IEnumerable<TrainingWarning> Run(
        CheckedData data,
        DuplicateCounter<ulong> occurrences
    )
    {
        var repeated = occurrences.SharedOtherRows;
        var heldOut = occurrences.OtherRows;
        if (
            repeated < MinRows
            || (FindExcessCopies(occurrences) ?? FindExcessDuplicates(data, occurrences))
                is not { } expected
        )
            yield break;

        var split = data.HeldOutSplit;
        var finding =
            $"{repeated:N0} of {heldOut:N0} {(occurrences.IsSampled ? "sampled " : "")}{split} rows ({100.0 * repeated / heldOut:0.#}%) also occur in training with the same inputs and target. Coincidence would explain only about {100 * expected:0.#}%. The {split} score is too optimistic.";
        yield return new TrainingWarning
        {
            Code = TrainingWarningCodes.TrainTestOverlap,
            Finding = finding,
            Message =
                $"{finding} Remove the duplicates before importing, or import with --group COLUMN so that the rows of one entity stay in one split.",
        };
    }

    /// <summary>
    /// Detects held-out rows that were copied from training. Under a random split, a held-out row has a copy in training as often as a
    /// training row has, however few distinct rows the table can have.
    /// </summary>
    /// <returns>The fraction that chance explains; null if chance explains the overlap.</returns>
    private static double? FindExcessCopies(DuplicateCounter<ulong> occurrences)
    {
        var training = (double)occurrences.Rows;
        var heldOut = (double)occurrences.OtherRows;
        var expected = occurrences.RepeatedRows / training;
        var excess = (occurrences.SharedOtherRows / heldOut) - expected;

        var pooled =
            (occurrences.RepeatedRows + occurrences.SharedOtherRows) / (training + heldOut);
        var standardError = Math.Sqrt(pooled * (1 - pooled) * ((1 / training) + (1 / heldOut)));
        return excess >= Math.Max(MinCopiedFraction, MinStandardErrors * standardError)
            ? expected
            : null;
    }

    /// <summary>Detects rows that were duplicated before the split, for example by oversampling or by a join.</summary>
    /// <returns>The fraction that chance explains; null if chance explains the overlap.</returns>
    private static double? FindExcessDuplicates(
        CheckedData data,
        DuplicateCounter<ulong> occurrences
    )
    {
        var observed = (double)occurrences.SharedOtherRows / occurrences.OtherRows;
        if (observed < MinDuplicatedFraction)
            return null;

        DatasetColumn[] columns = [.. ComparedColumns(data)];
        var analysis = RepeatAnalysis.Of(
            data.Read(columns).Select(Encode),
            [.. columns.Select(column => RoleOf(data, column))]
        );
        var copies = 0.0;
        foreach (var batch in data.Read(columns))
        {
            var (hashes, readCells) = Encode(batch);
            copies += Enumerable
                .Range(0, batch.Rows)
                .Where(row =>
                    data.IsHeldOut(batch.Splits[row]) && occurrences.IsInBoth(hashes[row])
                )
                .Count(row => analysis.IsCopied(hashes[row], row, readCells));
        }

        var copied = copies / occurrences.OtherRows;
        return copied >= MinDuplicatedFraction ? observed - copied : null;
    }

    private static (ulong[] Hashes, Func<int, ulong[]> ReadCells) Encode(DatasetBatch batch) =>
        (TrainingRowScan.Hash(batch, 0, batch.Columns.Count, new ulong[batch.Rows]), row =>
            [
                .. batch.Columns.Select(column =>
                    CellCodes.Combine(0, CellCodes.Read(column, row, batch.Rows))
                ),
            ]
        );

    private static ValueRole RoleOf(CheckedData data, DatasetColumn column) =>
        column.Kind switch
        {
            ColumnKind.Text when !data.IsFreeText(column) => ValueRole.Code,
            ColumnKind.Integer or ColumnKind.Boolean => ValueRole.Code,
            ColumnKind.Number or ColumnKind.Date => ValueRole.Measurement,
            _ => ValueRole.Content,
        };
}
