using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Datasets.Copies;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>
/// Divides the training rows of one fit, for estimates that must not see a row's own target. Rows of one group or period predict each
/// other, which would reward memorizing them, so they share a fold, as copies do.
/// </summary>
internal static class InnerFolds
{
    /// <summary>What the search for copies needs per row.</summary>
    private const int SearchBytesPerRow = 160;

    /// <summary>Returns each row's fold.</summary>
    public static int[] Of(SplitTable table, ModelPlan model, int count)
    {
        var rows = Enumerable.Range(0, table.Rows);
        int[] folds = [.. rows.Select(row => row % count)];
        if (table.Rows < 2 * count)
            return folds;

        var hasGroups = HasMany(table.Groups);
        if (!hasGroups && HasMany(table.Times))
        {
            foreach (var (rank, row) in rows.OrderBy(row => table.Times![row][0]).Index())
                folds[row] = (int)((long)rank * count / table.Rows);
            return folds;
        }

        if (table.Spill is { } spill)
        {
            if (hasGroups)
                return Deal(rows.Select(row => table.Groups![row][0]), count);

            var copies =
                (long)SearchBytesPerRow * table.Rows <= spill.Budget.AvailableBytes
                    ? RowCopies.Find(table, model)
                    : null;
            return [.. rows.Select(row => Draw(copies?.Relatives[row] ?? row, count))];
        }

        var plan = FoldPlan.Of(
            new CrossValidationConfig { Folds = count, Group = hasGroups ? "group" : null },
            table with
            {
                Times = null,
                Groups = hasGroups ? table.Groups : null,
            },
            model,
            seed: 0
        );
        for (var fold = 0; fold < count; fold++)
        {
            foreach (var row in plan.HeldOut(fold))
                folds[row] = fold;
        }
        return folds;

        bool HasMany(RowStore<double>? keys) =>
            keys is not null && rows.Select(row => keys[row][0]).Distinct().Skip(2 * count).Any();
    }

    /// <summary>Gives groups to the folds in turn. Unlike <see cref="FoldPlan"/>, it reads the rows in order, as a table on disk requires.</summary>
    private static int[] Deal(IEnumerable<double> groups, int count)
    {
        Dictionary<double, int> folds = [];
        return
        [
            .. groups.Select(group =>
            {
                folds.TryAdd(group, folds.Count % count);
                return folds[group];
            }),
        ];
    }

    private static int Draw(int row, int count) =>
        (int)SplitMix64.For(0, RandomPurpose.Folds, row).NextBelow(count);
}
