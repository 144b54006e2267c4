using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets.Splitting.Repeats;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Engines.Torch.Datasets.Copies;

/// <summary>
/// Removes the training rows that are copies of validation or test rows. An import cannot keep these together when they
/// differ in a column that is no input, such as an ID. The held-out rows stay as they are, so that every later
/// evaluation of a split sees the same rows.
/// </summary>
internal sealed class HoldoutCopies(TrainingPlan plan, MemoryBudget budget)
{
    /// <summary>The fraction of a class whose removal would cost the model more than the score gains. Its copies are then only reported.</summary>
    private static readonly Ramp TooMany = new(0.6, 0.9);

    private int _remaining;
    private (int[] Train, int[] Validation)? _kept;
    private bool _hasSearched;

    /// <summary>The number of rows that were removed.</summary>
    public int Removed { get; private set; }

    /// <summary>A sentence for the user, if copies were found.</summary>
    public IReadOnlyList<string> Notes { get; private set; } = [];

    /// <summary>Rewords the warning on overlapping splits if the copies were removed, because the scores are then not inflated.</summary>
    public TrainingWarning Revise(TrainingWarning warning)
    {
        if (Removed == 0 || _remaining > 0 || warning.Code != TrainingWarningCodes.TrainTestOverlap)
            return warning;

        var finding =
            $"Some held-out rows have duplicates in the training split. These {Removed:N0} duplicates were left out of training, so the scores are not inflated, but the model saw fewer rows.";
        return warning with
        {
            Finding = finding,
            Message =
                $"{finding} Remove the duplicates before importing, or import with --group COLUMN.",
        };
    }

    /// <summary>Returns the tables without the copies. The members of an ensemble all lose the same rows.</summary>
    public TrainingTables RemoveFrom(TrainingTables tables)
    {
        // These trainings choose or share out their rows themselves.
        if (plan.Workers is not null || plan.Continuation?.Since is not null)
            return tables;
        // The search compares rows in random order, and keeps an entry for each.
        if (tables.Train.Spill is not null)
            return tables;
        if (!_hasSearched)
            _kept = Search(tables);
        _hasSearched = true;
        if (_kept is not var (train, validation))
            return tables;

        return tables with
        {
            Train = Take(tables.Train, train),
            Validation = Take(tables.Validation, validation),
        };
    }

    private static SplitTable Take(SplitTable table, int[] rows) =>
        rows.Length == table.Rows ? table : table.Take(rows);

    private static bool[] ChooseRemoved(SplitTable all, RowCopies copies, bool[] isCopy)
    {
        var isRemoved = new bool[isCopy.Length];
        var label = all.Targets[0];
        foreach (
            var rows in Enumerable
                .Range(0, isCopy.Length)
                .GroupBy(row => label is TargetColumn.Number ? 0 : label.Read(row))
        )
        {
            var spared = TooMany.At(rows.Average(row => isCopy[row] ? 1 : 0));
            foreach (var row in rows)
                isRemoved[row] =
                    isCopy[row] && OccurrenceHashes.Draw((ulong)copies.Originals[row]) >= spared;
        }
        return isRemoved;
    }

    private (int[] Train, int[] Validation)? Search(TrainingTables tables)
    {
        var train = tables.Train.Rows;
        var validation = tables.Validation.Rows;
        // Cross-validation trains on the validation rows too.
        var trained = plan.CrossValidation is null ? train : train + validation;
        var all = tables.Train.Concat(tables.Validation.Concat(tables.Test));
        if (trained == all.Rows || RowCopies.Find(all, plan.Model) is not { } copies)
            return null;

        var heldOut = copies.Originals[trained..].ToHashSet();
        var isCopy = Array.ConvertAll(copies.Originals[..trained], heldOut.Contains);
        var isRemoved = ChooseRemoved(all, copies, isCopy);
        var kept = Enumerable
            .Range(0, train + validation)
            .Where(row => row >= trained || !isRemoved[row])
            .ToLookup(row => row < train);

        _remaining = isCopy.Count(flag => flag) - isRemoved.Count(flag => flag);
        if (_remaining > 0)
            Notes =
            [
                $"{_remaining:N0} training rows duplicate a held-out row, so the scores may be optimistic. Training would lose too many rows without them. Remove the duplicates before importing, or import with --group COLUMN.",
            ];

        var count = train + validation - kept.Sum(rows => rows.Count());
        if (count == 0)
            return null;

        // Removal copies the remaining rows while the original table is still in memory. Out-of-fold predictions are stored
        // by row, so a cross-validation must keep the same rows on every worker, whatever its memory.
        var peakBytes = all.Bytes * (Math.Max(1, plan.Members.Count) + 1);
        if (!plan.FoldsHoldAllRows && peakBytes > budget.AvailableBytes)
        {
            Notes =
            [
                $"{count:N0} training rows duplicate a held-out row, so the scores may be optimistic. Removing them automatically would exceed {budget}. Remove the duplicates before importing, or raise the limit.",
            ];
            return null;
        }

        Removed = count;
        Notes =
        [
            $"{(Removed == 1 ? "1 row was" : $"{Removed:N0} rows were")} excluded from training because a held-out row has the same inputs. To train on all rows, remove the duplicates, or import the dataset with --group COLUMN so that duplicates stay in the same split. In C#, set Splits.Group.",
            .. Notes,
        ];
        return ([.. kept[true]], [.. kept[false].Select(row => row - train)]);
    }
}
