using OrleansMl.Core.Numerics;
using static System.FormattableString;

namespace OrleansMl.Core.Incidents;

/// <summary>Compares one column of a block with the blocks of its history, and with the previous sound block.</summary>
internal sealed class ColumnCheck
{
    private const int MaxListed = 5;
    private const double StandardErrors = 3;

    // A fraction must exceed its limit by this much, besides its sampling noise.
    private const double MinIncrease = 0.1;
    private const double LostFraction = 0.9;
    private const double MinRenamed = 0.02;

    // The rows with other values that even the most uniform block would have.
    private const int MinOtherRows = 10;
    private const int CollapseFactor = 4;

    // A jump exceeds the history's largest by this factor, and leaves every block of the history behind by a part of it.
    private const double JumpFactor = 1.25;
    private const double NoveltyFactor = 0.75;
    private const double MinJumpDeviations = 0.25;
    private const double MinCategoryJump = 0.2;
    private const double MinExcessRanges = 0.15;

    // With more values, a column holds names or identifiers, which come and go.
    private const int ManyCategories = 20;

    private readonly int _index;
    private readonly ColumnHistory _history;
    private readonly ColumnLimits _limits;
    private readonly ColumnMemory _memory;
    private readonly int _rows;
    private readonly double[] _sorted;
    private readonly Incident? _missing;
    private readonly Incident? _placeholder;

    public ColumnCheck(
        int index,
        ColumnHistory history,
        ColumnLimits limits,
        ColumnMemory memory,
        double[] values
    )
    {
        _index = index;
        _history = history;
        _limits = limits;
        _memory = memory;
        _rows = values.Length;
        _sorted = BlockSummary.Sort(values);
        _missing = FindMissing();
        if (limits.Blocks.Count == 0)
            return;

        _placeholder = FindPlaceholder();
        if (_placeholder is { Value: { } placeholder })
            _sorted = Array.FindAll(_sorted, value => value != placeholder);
        Summary = BlockSummary.Of(Column, _sorted);
        Previous = memory.Sound ?? limits.Blocks[^1];
    }

    /// <summary>The values without placeholders; null if they are too few, or if the history has none.</summary>
    public BlockSummary? Summary { get; }

    public BlockSummary? Previous { get; }

    /// <summary>Whether the block has one value although every earlier block had others.</summary>
    public bool IsUnusuallyConstant =>
        Summary is { Distinct: 1 }
        && (1 - Math.Max(_limits.MaxTopFraction, _memory.MaxTopFraction)) * _sorted.Length
            >= MinOtherRows;

    private SampledColumn Column => _history.Column;

    private string Name => $"'{Column.Name}'";

    // The history says little about windows in which the column hardly changes.
    private bool HasShortWindows => _memory.MaxTopFraction >= LostFraction;

    // A count can be -1, and a large positive code can be a real amount.
    public static bool IsCommonPlaceholder(double value) => value < -1 && Sentinels.Include(value);

    /// <summary>Returns the faults that leave the other values intact.</summary>
    public IEnumerable<Incident> FindGaps() => new[] { _missing, _placeholder }.OfType<Incident>();

    /// <summary>Returns the fault of the values themselves, or null.</summary>
    /// <param name="followsPrevious">Whether the block is known to follow <see cref="Previous"/> in time.</param>
    /// <param name="isShort">Whether the block seems to cover too little time for every column to change.</param>
    /// <param name="isBrief">Whether the block is one of many with few rows, in which only a gross change counts.</param>
    public Incident? FindChange(bool followsPrevious, bool isShort, bool isBrief)
    {
        if (Summary is not { } block || Previous is not { } previous)
            return null;

        // A value that changes between blocks is slow, and not stuck.
        var hasMoved = _memory.Faulty is { Distinct: 1 } last && last.Minimum != block.Minimum;
        var categories = Column.IsCategory ? FindUnknown(block, previous) : null;
        if (categories is not null)
            return categories;
        if (IsUnusuallyConstant)
            return isShort || hasMoved ? null : Stuck(block);

        var change = Column.IsCategory
            ? null
            : FindUnit(block, previous, followsPrevious, isBrief) ?? FindDefaults(block, previous);
        return change ?? FindJump(block, previous, followsPrevious) ?? FindLasting(block, previous);
    }

    private static string Percent(double fraction) => Invariant($"{100 * fraction:0.#}%");

    private double Noise(double fraction) =>
        StandardErrors * Math.Sqrt(Math.Max(fraction * (1 - fraction), 0.02) / _rows);

    private Incident Create(
        IncidentCause cause,
        double fraction,
        string text,
        Action<double[][]> replay
    ) => new(cause, [_index], fraction, text, replay);

    private Incident? FindMissing()
    {
        var fraction = 1 - ((double)_sorted.Length / _rows);
        var usual = _limits.MaxMissing;
        var overall = 1 - ((double)_history.Sorted.Length / _history.Values.Length);
        var isLost =
            fraction >= LostFraction
            && overall < 0.5
            && usual < LostFraction
            && _rows >= IncidentDetector.MinRows;
        if (!isLost && fraction <= usual + MinIncrease + Noise(usual))
            return null;

        var text =
            $"{Name} is missing in {Percent(fraction)} of the rows, and was in at most {Percent(usual)} before";
        return Create(
            IncidentCause.MissingValues,
            fraction,
            text,
            Replays.Replace(_index, fraction, double.NaN)
        ) with
        {
            IsCertain = isLost,
        };
    }

    private Incident? FindPlaceholder()
    {
        if (Column.IsCategory)
            return null;

        var lowest = _history.Sorted[0];
        var highest = _history.Sorted[^1];
        var far = Array.FindAll(_sorted, value =>
            value < lowest - _history.Range
            || value > highest + _history.Range
            || IsConventional(value)
        );
        if (far.Length == 0)
            return null;

        var (value, count) = far.CountBy(each => each).MaxBy(pair => pair.Value);
        var isAbsurd =
            (value < 0 && lowest >= 0) || Math.Abs(value) > 10 * Math.Max(-lowest, highest);
        var repeats = count >= Math.Max(2, 0.01 * _rows) && count >= 0.95 * far.Length;
        if (!IsConventional(value) && !(isAbsurd && repeats && _history.Distinct.Length > 1))
            return null;

        var fraction = (double)count / _rows;
        var text = Invariant(
            $"{Name} contains {value:G7} in {Percent(fraction)} of the rows, far outside its earlier values: is it a placeholder for missing values?"
        );
        return Create(
            IncidentCause.Placeholder,
            fraction,
            text,
            Replays.Replace(_index, fraction, value)
        ) with
        {
            IsCertain = true,
            Value = value,
        };

        bool IsConventional(double each) => lowest >= 0 && IsCommonPlaceholder(each);
    }

    private Incident Stuck(BlockSummary block)
    {
        var value = Column.IsCategory
            ? $"'{Column.Categories.ElementAtOrDefault((int)block.Minimum) ?? "(other)"}'"
            : Invariant($"{block.Minimum:G7}");
        var text = $"{Name} is {value} in every row: is its source stuck?";
        return Create(IncidentCause.Stuck, 1, text, Replays.Replace(_index, 1, block.Minimum)) with
        {
            IsCertain = _limits.MinDistinct > CollapseFactor,
        };
    }

    private Incident? FindUnknown(BlockSummary block, BlockSummary previous)
    {
        var respelled = block.Shape[Column.Respelled];
        var unknown = block.Shape[Column.Unknown] + respelled;
        var replay = Replays.Replace(_index, unknown, Column.Unknown);
        if (
            respelled
            > _limits.Blocks.Max(each => each.Shape[Column.Respelled]) + MinRenamed + Noise(0)
        )
            return Renamed(
                $"{Name} has known categories in another spelling in {Percent(respelled)} of the rows: did the case change?"
            );

        // Renaming is sudden. Categories that fade out while others arrive are natural turnover.
        var gone = Array.FindAll(_history.SteadyCategories, code =>
            block.Shape[code] == 0
            && Math.Pow(
                1 - Math.Min(_history.FractionOf(code), previous.Shape[code]),
                _sorted.Length
            ) < TwoSampleTests.FalseAlarmRate
        );
        var lost = gone.Sum(code => _history.FractionOf(code));
        var minLost = _history.Distinct.Length > ManyCategories ? 0.5 : MinRenamed;
        if (
            _history.Distinct.Length > 1
            && lost >= minLost
            && unknown - previous.Shape[Column.Unknown] >= lost / 2
        )
        {
            var names = string.Join(
                ", ",
                gone.Take(MaxListed).Select(code => $"'{Column.Categories[code]}'")
            );
            var question =
                gone.Length == 1
                    ? "no longer occurs: was it renamed?"
                    : $"{(gone.Length > MaxListed ? "and others " : "")}no longer occur: were they renamed?";
            return Renamed(
                $"{Name} has unknown categories in {Percent(unknown)} of the rows, and {names} {question}"
            );
        }

        // The history has no unknown categories, but shows how often rare ones arrive together.
        var usual = Math.Max(Unusual(previous), _limits.Blocks.Max(Unusual));
        var fraction = Unusual(block);
        if (_history.Distinct.Length == 1 || fraction <= (1.5 * usual) + MinIncrease + Noise(usual))
            return null;

        var text =
            $"{Name} has unknown or rare categories in {Percent(fraction)} of the rows, and had them in at most {Percent(usual)} before";
        return Create(
            IncidentCause.NewCategories,
            fraction,
            text,
            Replays.Replace(_index, fraction - usual, Column.Unknown)
        );

        double Unusual(BlockSummary each) => each.Shape.Skip(Column.Rare).Sum();

        Incident Renamed(string sentence) =>
            Create(IncidentCause.RenamedCategories, unknown, sentence, replay) with
            {
                IsCertain = true,
            };
    }

    private Incident? FindUnit(
        BlockSummary block,
        BlockSummary previous,
        bool followsPrevious,
        bool isBrief
    )
    {
        if (_history.IsCalendar || _history.Units is not { } units)
            return null;

        // A temperature's zero is arbitrary, so a cold spell can halve it.
        var isTemperature = ColumnNameHints.IsTemperature(Column.Name);
        var isAbrupt =
            followsPrevious && block.DistanceTo(previous, Column) > JumpFactor * _limits.MaxJump;
        var conversion = units.Find(
            _sorted,
            block,
            previous,
            _limits.Blocks,
            isBrief || isTemperature
        );
        // Near that zero, a temperature shrinks by any factor.
        if (
            isTemperature
            && conversion is { Factor: < 1 } any
            && !UnitConversion.Common.Contains(any)
        )
            conversion = null;

        if (conversion is null && isTemperature && (isAbrupt || !IsFamiliar(block, previous)))
            conversion = UnitChange.FindTemperature(block.Mean, previous.Mean);
        if (conversion is { } found)
            return Unit(
                1,
                $"The values of {Name} {found.Describe()}: did the unit change?",
                Replays.Map(_index, (value, _) => found.Apply(value))
            ) with
            {
                MayBeSeason =
                    found.Offset == 0
                    && units.Find(_sorted, block, previous, _limits.Blocks, needsLargeFactor: true)
                        is null,
            };

        if (units.FindMixed(_sorted) is var (fraction, factor))
            return Unit(
                fraction,
                $"{Percent(fraction)} of the values of {Name} are more than 10 times the previous maximum: are they in another unit?",
                Replays.Map(_index, (value, draw) => draw < fraction ? value * factor : value)
            );

        // Values that come in fixed steps leave them when they are rescaled, however little.
        var novel =
            (double)_sorted.Count(value => Array.BinarySearch(_history.Distinct, value) < 0)
            / _sorted.Length;
        var isScale =
            block.Distinct >= CollapseFactor
            && previous.Mean != 0
            && block.Mean / previous.Mean > 0;
        if (
            isBrief
            || !_history.RepeatsValues
            || novel <= 0.6
            || !isScale
            || block.DistanceTo(previous, Column) < MinJumpDeviations * _history.Deviation
        )
            return null;

        var ratio = block.Mean / previous.Mean;
        var text = Invariant(
            $"{Name} has values that never occurred in {Percent(novel)} of the rows, and its mean went from {previous.Mean:G4} to {block.Mean:G4}: did the unit change?"
        );
        return Create(
            IncidentCause.UnitChange,
            novel,
            text,
            Replays.Map(_index, (value, _) => value * ratio)
        );

        Incident Unit(double affected, string sentence, Action<double[][]> replay) =>
            Create(IncidentCause.UnitChange, affected, sentence, replay) with
            {
                IsCertain = true,
            };
    }

    /// <summary>Looks for values that a default or a stale copy has replaced.</summary>
    private Incident? FindDefaults(BlockSummary block, BlockSummary previous)
    {
        // Zeros stand out even in short windows if the history has none, or if its blocks are as uniform.
        var isUnusuallyUniform =
            HasShortWindows && _limits.MaxTopFraction < LostFraction && _history.FractionOf(0) > 0;
        if (isUnusuallyUniform || _history.Distinct.Length <= 2)
            return null;

        var usual = Math.Max(_limits.MaxZeroFraction, previous.ZeroFraction);
        var variation = Math.Max(0, usual - _history.FractionOf(0));
        if (block.ZeroFraction > usual + ((variation + MinIncrease) / 2) + Noise(usual))
        {
            var added = block.ZeroFraction - _history.FractionOf(0);
            var text =
                $"{Name} is 0 in {Percent(block.ZeroFraction)} of the rows, and was in at most {Percent(usual)} before: do zeros replace missing values?";
            return Create(IncidentCause.Zeros, added, text, Replays.Replace(_index, added, 0));
        }

        var fewest = Math.Min(_limits.MinDistinct, previous.Distinct);
        if (
            _memory.Sound is null
            || HasShortWindows
            || block.Distinct * CollapseFactor > fewest
            || _sorted.Length < _rows / 2
        )
            return null;

        var sentence =
            $"{Name} has only {block.Distinct} different values, and had at least {fewest} before: is its source stuck?";
        return Create(IncidentCause.Stuck, 1, sentence, Replays.Match(_index, _history, _sorted));
    }

    private Incident? FindJump(BlockSummary block, BlockSummary previous, bool followsPrevious)
    {
        if (_history.IsCounter && block.Mean >= previous.Mean)
            return null;

        var distance = block.DistanceTo(previous, Column);
        if (!Column.IsCategory && !_history.IsCalendar && distance > _limits.MaxJump / 2)
        {
            var high = Math.Max(_history.Sorted[^1], previous.Maximum);
            var low = Math.Min(_history.Sorted[0], previous.Minimum);
            var margin = Math.Max(MinExcessRanges * (high - low), _limits.MaxJump / 2);
            var beyond =
                (double)_sorted.Count(value => value > high + margin || value < low - margin)
                / _sorted.Length;
            if (beyond >= MinIncrease && high > low)
                return Jump(
                    beyond,
                    Invariant(
                        $"{Name} is well outside its earlier range, {low:G6} to {high:G6}, in {Percent(beyond)} of the rows"
                    )
                );
        }

        // A shuffled history says how fast a column changes only if the live blocks resemble it.
        var isCalibrated = _history.IsOrdered || DistanceToHistory(previous) <= MinJump;
        var isMovingOn =
            _history.IsCalendar
            && (_history.IsOrdered || _history.Distinct.Length == 1)
            && _history.Cycle != TimeSpan.HoursPerDay;
        if (
            !followsPrevious
            || !isCalibrated
            || isMovingOn
            || HasShortWindows
            || distance <= JumpFactor * _limits.MaxJump
            || IsFamiliar(block, previous)
        )
            return null;
        return Jump(
            1,
            $"{Name} has changed faster than ever before: {DescribeChange(block, previous)}"
        );
    }

    /// <summary>Continues a fault whose values have come to look plausible, as Fahrenheit does in winter. Only a change back ends it.</summary>
    private Incident? FindLasting(BlockSummary block, BlockSummary previous)
    {
        if (
            _memory
            is not {
                Faulty: { } faulty,
                Cause: IncidentCause.UnitChange or IncidentCause.Swapped or IncidentCause.Jump
            }
        )
            return null;

        var step = block.DistanceTo(faulty, Column);
        var isStill =
            step <= JumpFactor * _limits.MaxJump && step < block.DistanceTo(previous, Column) / 2;
        return isStill
            ? Jump(
                1,
                $"{Name} has not returned to its earlier values: {DescribeChange(block, previous)}"
            )
            : null;
    }

    private double MinJump =>
        Column.IsCategory ? MinCategoryJump : MinJumpDeviations * _history.Deviation;

    private double DistanceToHistory(BlockSummary block) =>
        _limits.Blocks.Min(earlier => block.DistanceTo(earlier, Column));

    private bool IsFamiliar(BlockSummary block, BlockSummary previous) =>
        Math.Min(DistanceToHistory(block), block.DistanceTo(previous, Column))
        <= Math.Max(NoveltyFactor * _limits.MaxJump, MinJump);

    private Incident Jump(double fraction, string text) =>
        Create(IncidentCause.Jump, fraction, text, Replays.Match(_index, _history, _sorted));

    private string DescribeChange(BlockSummary block, BlockSummary previous)
    {
        if (!Column.IsCategory)
            return Invariant($"its mean went from {previous.Mean:G4} to {block.Mean:G4}");

        var code = Enumerable
            .Range(0, Column.Rare)
            .MaxBy(each => Math.Abs(block.Shape[each] - previous.Shape[each]));
        return $"'{Column.Categories[code]}' went from {Percent(previous.Shape[code])} to {Percent(block.Shape[code])} of the rows";
    }
}
