using OrleansMl.Contracts;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Datasets.Copies;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>
/// Assigns a table's rows to cross-validation folds. Groups and duplicates stay in one fold. With a time column, fold 0
/// holds the latest rows, and each fold's model trains on earlier rows only.
/// </summary>
internal sealed class FoldPlan
{
    /// <summary>The fold of rows that are never held out: the earliest ones, and those without a time or group.</summary>
    private const int AlwaysTrained = int.MaxValue;

    private const int MixedClasses = -1;

    private readonly int[] _folds;
    private readonly bool _byTime;

    private FoldPlan(int[] folds, CrossValidationConfig config, IReadOnlyList<string> notes)
    {
        _folds = folds;
        _byTime = config.Time is not null;
        Folds = config.Folds;
        Notes = notes;
    }

    /// <summary>The number of folds.</summary>
    public int Folds { get; }

    /// <summary>The number of rows that were divided.</summary>
    public int RowCount => _folds.Length;

    /// <summary>Sentences for the user on how the folds were formed.</summary>
    public IReadOnlyList<string> Notes { get; }

    /// <summary>Returns the rows that a fold validates on.</summary>
    public int[] HeldOut(int fold) => Rows(other => other == fold);

    /// <summary>Returns the rows that a fold trains on.</summary>
    public int[] Training(int fold) => Rows(other => _byTime ? other > fold : other != fold);

    /// <summary>Forms the folds.</summary>
    /// <param name="config">The cross-validation.</param>
    /// <param name="table">The rows, with the times and groups that the configuration names.</param>
    /// <param name="model">The model, whose inputs decide which rows are duplicates.</param>
    /// <param name="seed">The seed of the shuffle.</param>
    /// <exception cref="InvalidInputException">There are too few rows, groups or times.</exception>
    public static FoldPlan Of(
        CrossValidationConfig config,
        SplitTable table,
        ModelPlan model,
        long seed
    )
    {
        if (table.Rows < 2 * config.Folds)
            throw new InvalidInputException(
                $"cross_validation: {table.Rows:N0} rows are too few for {config.Folds} folds; expected at least two rows per fold."
            );

        var order = Shuffled(table.Rows, seed);
        if (config.IsTimeOptional && Assign(config, table, order, duplicates: null) is null)
            return Of(
                config with
                {
                    Time = null,
                    IsTimeOptional = false,
                },
                table with
                {
                    Times = null,
                },
                model,
                seed
            );

        var copies = RowCopies.Find(table, model);
        // A later row with the same inputs but its own outcome is a new observation.
        var duplicates = config.Time is null ? copies?.Relatives : copies?.Originals;
        var count = duplicates?.Where((first, row) => first != row).Count() ?? 0;
        if (count == 0)
            duplicates = null;

        var notes = Describe(config, table);
        if (duplicates is not null && Assign(config, table, order, duplicates) is { } together)
        {
            notes.Add(
                $"Rows with the same inputs were kept in the same fold ({count:N0} duplicates)."
            );
            return new FoldPlan(together, config, notes);
        }
        if (duplicates is not null)
            notes.Add(
                $"{count:N0} duplicate rows could not be kept in the same fold as their originals, because at least one fold would then be empty. The scores may be optimistic; remove the duplicates or use fewer folds."
            );

        var folds = Assign(config, table, order, duplicates: null)
            ?? throw new InvalidInputException(
                config is { Time: not null, Group: null }
                    ? $"cross_validation: column '{config.Time}' has too few distinct times among the labeled rows. {config.Folds} folds need at least {config.Folds + 1} distinct times. Use fewer folds."
                    : $"cross_validation: column '{config.Group}' has too few distinct values among the labeled rows for {config.Folds} folds. Use fewer folds."
            );
        return new FoldPlan(folds, config, notes);
    }

    private int[] Rows(Func<int, bool> includes) =>
        [.. Enumerable.Range(0, _folds.Length).Where(row => includes(_folds[row]))];

    private static List<string> Describe(CrossValidationConfig config, SplitTable table)
    {
        List<string> notes = [];
        if (config.Time is not null)
            notes.Add(
                config.Group is null
                    ? $"Cross-validated by time: each fold is scored by a model trained on rows with an earlier '{config.Time}'."
                    : $"Cross-validated by time and group: rows are grouped by '{config.Group}', and each group starts at its earliest '{config.Time}'. Each fold is scored by a model trained on other groups that start earlier or at the same time. If the groups overlap in time, the scores measure performance on new groups, not on future rows."
            );
        else if (config.Group is not null)
            notes.Add(
                $"Cross-validated by group: rows with the same '{config.Group}' are in the same fold."
            );

        var missing = Enumerable.Range(0, table.Rows).Count(row => LacksKey(table, row));
        if (missing > 0)
            notes.Add(
                $"Rows with no value in column '{config.Time ?? config.Group}' are used for training in every fold. Number of such rows: {missing:N0}."
            );
        return notes;
    }

    private static bool LacksKey(SplitTable table, int row) =>
        (table.Times ?? table.Groups) is { } keys && double.IsNegativeInfinity(keys[row][0]);

    /// <summary>Returns each row's fold; null if a fold would be empty.</summary>
    private static int[]? Assign(
        CrossValidationConfig config,
        SplitTable table,
        int[] order,
        int[]? duplicates
    )
    {
        var folds = new int[table.Rows];
        if (config is { Time: null, Group: null } && duplicates is null)
        {
            // Dealing the rows class by class stratifies the folds.
            foreach (var (place, row) in order.OrderBy(row => ClassOf(table, row)).Index())
                folds[row] = place % config.Folds;
            return folds;
        }

        var sets = new FoldUnits(table.Rows);
        if (config.Group is not null)
            sets.JoinGroups(table.Groups!);
        if (duplicates is not null)
            sets.JoinDuplicates(duplicates);
        var units = order
            .GroupBy(sets.Of)
            .Select(unit => unit.ToArray())
            .Where(unit => !unit.Any(row => LacksKey(table, row)))
            .ToList();

        Array.Fill(folds, AlwaysTrained);
        var isFilled = config.Time is null
            ? Balance(units, table, config.Folds, folds)
            : CutByTime(units, table, config, folds);
        return isFilled ? folds : null;
    }

    /// <summary>Gives each unit, the largest first, to the fold with the fewest rows of its class.</summary>
    private static bool Balance(List<int[]> units, SplitTable table, int count, int[] folds)
    {
        var sizes = new int[count];
        var byClass = new Dictionary<int, int[]>();
        foreach (var unit in units.OrderByDescending(unit => unit.Length))
        {
            var label = ClassOf(table, unit[0]);
            if (unit.Any(row => ClassOf(table, row) != label))
                label = MixedClasses;
            if (!byClass.TryGetValue(label, out var ofClass))
            {
                ofClass = new int[count];
                byClass[label] = ofClass;
            }

            var fold = Enumerable.Range(0, count).MinBy(i => (ofClass[i], sizes[i]));
            ofClass[fold] += unit.Length;
            sizes[fold] += unit.Length;
            foreach (var row in unit)
                folds[row] = fold;
        }
        return units.Count >= count;
    }

    /// <summary>Cuts the units, ordered by their first time, into one block per fold and an earliest block for training only.</summary>
    private static bool CutByTime(
        List<int[]> units,
        SplitTable table,
        CrossValidationConfig config,
        int[] folds
    )
    {
        var byTime = units
            .GroupBy(unit => unit.Min(row => table.Times![row][0]))
            .OrderByDescending(time => time.Key)
            .ToList();
        List<int[]> steps = [.. byTime.Select(time => time.SelectMany(unit => unit).ToArray())];
        var left = steps.Sum(step => step.Length);
        // Where many groups begin together, as in panel data, only a cut between groups gives even folds.
        var isTooCoarse = steps.Exists(step => step.Length > 2.0 * left / (config.Folds + 1));
        if (config.Group is not null && (isTooCoarse || steps.Count <= config.Folds))
            steps = [.. byTime.SelectMany(time => time)];
        if (steps.Count <= config.Folds)
            return false;

        var next = 0;
        for (var fold = 0; fold < config.Folds; fold++)
        {
            var blocksAfter = config.Folds - fold;
            var rows = 0;
            var wanted = left / (blocksAfter + 1.0);
            do
            {
                foreach (var row in steps[next])
                    folds[row] = fold;
                rows += steps[next++].Length;
            } while (
                steps.Count - next > blocksAfter && rows + (steps[next].Length / 2.0) <= wanted
            );
            left -= rows;
        }
        return true;
    }

    private static int[] Shuffled(int rows, long seed)
    {
        var order = Enumerable.Range(0, rows).ToArray();
        var drawn = SplitMix64.For(seed, RandomPurpose.Folds, 0);
        for (var i = rows - 1; i > 0; i--)
        {
            var other = (int)drawn.NextBelow(i + 1);
            (order[i], order[other]) = (order[other], order[i]);
        }
        return order;
    }

    private static int ClassOf(SplitTable table, int row) =>
        table.Targets.ElementAtOrDefault(0) switch
        {
            TargetColumn.Category category => category.Classes[row][0],
            TargetColumn.Binary binary => (int)binary.Flags[row][0],
            _ => 0,
        };
}
