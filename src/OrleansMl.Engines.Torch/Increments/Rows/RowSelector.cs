using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Increments.Rows;

/// <summary>Chooses the rows of a run with a refit: all of them for a retraining, and the new ones and some old ones for an update.</summary>
internal sealed class RowSelector(BlockReader reader, TrainingJob job, TrainingPlan plan)
{
    private const int SampledPerNewRow = 2;
    private const int MinSample = 5_000;
    private const int MaxSample = 100_000;

    /// <summary>The sample is drawn from this many times its rows, because the rows of a block may resemble each other.</summary>
    private const int ScannedPerSampledRow = 4;
    private const int MinScanned = 100_000;

    /// <summary>Rare classes are topped up until together they fill at most this fraction of the sample.</summary>
    private const double RareFraction = 0.25;

    /// <summary>A small batch shows more noise than drift, so a period is at least this fraction of the old rows, up to a limit.</summary>
    private const double MinPeriodFraction = 0.1;
    private const int MaxWidenedPeriod = 2_000;

    /// <summary>A class counts as left out of a batch that should have this many of its rows.</summary>
    private const int MinExpectedRows = 10;

    private const int MaxEarlierTestRows = 2_000;

    /// <summary>With fewer held-out new rows, the old test rows score an update too.</summary>
    public const int MinTestRows = 5;

    private long[] _heldOutByTime = [];

    private bool HasClasses => plan.Model.Heads[0].Type is not FeatureType.Number;

    private IEnumerable<TrainingPlan> Members =>
        plan.Members.Select(member => member.Plan).DefaultIfEmpty(plan);

    /// <summary>Chooses all rows.</summary>
    public RefitRows ForRetraining()
    {
        var rows = RequireRows(reader.Scan(reader.Blocks, plan.Model));
        var ages = RowAges.Of(rows, ClassesIn(rows));
        var roles = Enumerable.Repeat(RowRoles.New, rows.Count).ToArray();
        HeldOutOf(rows, ages).MarkForRetraining(roles);
        return new([.. rows], roles, ages) { HasClasses = HasClasses };
    }

    /// <summary>Chooses the new rows, the newest old rows and a seeded sample of all old rows.</summary>
    /// <param name="heldOutByTime">The ascending positions of the old rows that the start version held out, which are new to it.</param>
    /// <param name="recentPeriods">The periods of old rows that the correction learns from.</param>
    public RefitRows ForUpdate(long[] heldOutByTime, double recentPeriods)
    {
        _heldOutByTime = heldOutByTime;
        var byIsNew = reader.Blocks.ToLookup(HasNewRows);
        var scannedNew = reader.Scan(byIsNew[true], plan.Model);
        var added = scannedNew.FindAll(IsNew);
        var count = (plan.LearnsOpenRows ? added : RequireRows(added)).Count;

        List<RowBlock> old = [.. byIsNew[false]];
        var oldRows = old.Sum(block => (long)block.Rows) + scannedNew.Count - count;
        var appended = scannedNew.Count(row => row.Version > plan.Continuation!.Since);
        var periodRows = (int)
            Math.Max(
                Math.Max(1, appended),
                Math.Min(MinPeriodFraction * oldRows, MaxWidenedPeriod)
            );
        var replay = plan.Update!.Replay;
        var recent = (int)
            Math.Clamp(((1 + recentPeriods) * periodRows) - count, 0, replay / 2 ?? MaxSample);
        var sample =
            replay - recent
            ?? (int)Math.Clamp((long)SampledPerNewRow * count, MinSample, MaxSample);

        var blocks = ChooseBlocks(
            old,
            recent,
            Math.Max(MinScanned, (double)ScannedPerSampledRow * sample)
        );
        List<ScannedRow> rows =
        [
            .. scannedNew.Concat(reader.Scan(blocks, plan.Model)).OrderBy(row => row.Position),
        ];
        var ages = RowAges.Of(rows, ClassesIn(rows));
        var roles = rows.Select(row => IsNew(row) ? RowRoles.New : RowRoles.None).ToArray();
        HeldOutOf(rows, ages)
            .MarkForUpdate(
                roles,
                appended,
                plan.Continuation!.Start.Seen?.IncludesOpenRows is true || plan.LearnsOpenRows
            );

        var learnable = MarkOldRows(rows, ages, roles, recent, sample);
        var scannedOld = blocks.Sum(block => (long)block.Rows) + scannedNew.Count - count;
        var totals = learnable
            .CountBy(row => ClassOf(rows[row]))
            .ToDictionary(pair => pair.Key, pair => (double)pair.Value * oldRows / scannedOld);
        var present = rows.Where(IsNew).Select(ClassOf).ToHashSet();
        var all = totals.Values.Sum();
        int[] used = [.. Enumerable.Range(0, rows.Count).Where(row => roles[row] != RowRoles.None)];
        return new(
            Array.ConvertAll(used, row => rows[row]),
            Array.ConvertAll(used, row => roles[row]),
            Array.ConvertAll(used, row => ages[row])
        )
        {
            OldRows = totals,
            HasClasses = HasClasses,
            PeriodRows = periodRows,
            LacksClass = totals.Any(total =>
                !present.Contains(total.Key) && count * total.Value / all >= MinExpectedRows
            ),
        };
    }

    /// <summary>Gives the old rows their roles, and returns those that an update may learn.</summary>
    private IEnumerable<int> MarkOldRows(
        List<ScannedRow> rows,
        int[] ages,
        RowRoles[] roles,
        int recent,
        int sample
    )
    {
        var byIsUnseen = Enumerable
            .Range(0, rows.Count)
            .Where(row => roles[row] == RowRoles.None)
            .ToLookup(row => IsUnseenTest(rows[row]));
        var hasTestRows = roles.Count(role => role.HasFlag(RowRoles.Test)) >= MinTestRows;
        Mark(
            byIsUnseen[true].OrderBy(KeyOf).Take(MaxEarlierTestRows),
            hasTestRows ? RowRoles.EarlierTest : RowRoles.Test
        );
        Mark(byIsUnseen[false].OrderBy(row => ages[row]).Take(recent), RowRoles.Recent);
        Mark(
            Draw([.. byIsUnseen[false].OrderBy(KeyOf)], row => ClassOf(rows[row]), sample),
            RowRoles.Sample
        );
        return byIsUnseen[false];

        ulong KeyOf(int row) => RandomKey(rows[row].Position);

        void Mark(IEnumerable<int> chosen, RowRoles role)
        {
            foreach (var row in chosen)
                roles[row] |= role;
        }
    }

    /// <summary>
    /// Returns the positions of the old rows that an update may learn, in evenly spaced blocks of about a number of rows, and the number of
    /// all blocks' rows for each row of those.
    /// </summary>
    public (long[] Positions, double Factor) FindOldRows(long maxRows)
    {
        var byIsNew = reader.Blocks.ToLookup(HasNewRows);
        List<RowBlock> old = [.. byIsNew[false]];
        var oldRows = old.Sum(block => (long)block.Rows);
        var blocks = ChooseBlocks(old, recent: 0, maxRows);
        var rows = blocks
            .Concat(byIsNew[true])
            .OrderBy(block => block.Position)
            .SelectMany(block => reader.Scan([block], plan.Model));
        return (
            [.. rows.Where(row => !IsNew(row) && !IsUnseenTest(row)).Select(row => row.Position)],
            (double)oldRows / Math.Max(1, blocks.Sum(block => (long)block.Rows))
        );
    }

    /// <summary>Takes the first rows of each rare class, and fills the sample with the first of the others.</summary>
    private static IEnumerable<int> Draw(int[] shuffled, Func<int, double> classOf, int count)
    {
        var classes = shuffled.GroupBy(classOf).ToList();
        var minimum = (int)Math.Ceiling(RareFraction * count / Math.Max(1, classes.Count));
        return classes.SelectMany(rows => rows.Take(minimum)).Union(shuffled).Take(count);
    }

    /// <summary>Returns the last blocks, and others that are spread evenly from a seeded offset.</summary>
    private List<RowBlock> ChooseBlocks(List<RowBlock> old, int recent, double wanted)
    {
        var rate = wanted / Math.Max(1, old.Sum(block => (long)block.Rows));
        var credit = SplitMix64
            .For(plan.Trainer.Seed, RandomPurpose.Blocks, job.Dataset.Id.Version)
            .NextDouble();
        var newer = 0L;
        List<RowBlock> chosen = [];
        foreach (var block in Enumerable.Reverse(old))
        {
            credit += rate;
            if (newer < recent || credit >= 1)
                chosen.Add(block);
            credit -= Math.Floor(credit);
            newer += block.Rows;
        }
        return chosen;
    }

    // Each dataset version gets another sample, so that successive updates see more of the old rows.
    private ulong RandomKey(long position) =>
        SplitMix64
            .For(plan.Trainer.Seed + job.Dataset.Id.Version, RandomPurpose.Replay, position)
            .Next();

    private double ClassOf(ScannedRow row) => HasClasses ? row.Target : 0;

    private int ClassesIn(List<ScannedRow> rows) =>
        HasClasses ? rows.DistinctBy(ClassOf).Count() : 0;

    private bool HasNewRows(RowBlock block) =>
        reader.IsAppended(block) || block.ContainsAny(_heldOutByTime);

    private bool IsNew(ScannedRow row) =>
        row.Version > plan.Continuation!.Since
        || Array.BinarySearch(_heldOutByTime, row.Position) >= 0;

    private bool IsUnseenTest(ScannedRow row) =>
        row.Split == DatasetSplits.Test
        && plan.Continuation!.Start.Seen is { } seen
        && row.Version >= seen.HeldOutFrom
        && row.Version <= seen.HeldOutThrough;

    private HeldOutRows HeldOutOf(List<ScannedRow> rows, int[] ages) =>
        new(
            rows,
            ages,
            job.Dataset.Splits,
            ThresholdTuning.IsNeeded(plan.Model) || Members.Any(member => member.StopsEarly())
        );

    private List<ScannedRow> RequireRows(List<ScannedRow> rows) =>
        rows.Count > 0
            ? rows
            : throw new InvalidInputException(
                $"Training needs rows with a value in every target column, but {job.Dataset.Id} has no such {(plan.Update is null ? "" : "new ")}row. Target columns: {string.Join(", ", TableFiller.TargetColumns(plan.Model).Select(column => $"'{column}'"))}."
            );
}
