using static System.FormattableString;

namespace OrleansMl.Core.Incidents.Rules;

/// <summary>A column's values without their gaps, and the latest sound block to compare them with.</summary>
internal sealed record ColumnChange : ColumnValues
{
    // A novel block leaves every block of the history behind by this part of the history's largest jump.
    private const double NoveltyFactor = 0.75;
    private const double MinCategoryJump = 0.2;

    public ColumnChange(
        ColumnValues values,
        BlockSummary block,
        BlockSummary previous,
        BlockTiming timing
    )
        : base(values)
    {
        Block = block;
        Previous = previous;
        Timing = timing;
    }

    public BlockSummary Block { get; }

    public BlockSummary Previous { get; }

    public BlockTiming Timing { get; }

    /// <summary>The distance from the previous sound block.</summary>
    public double Distance => Block.DistanceTo(Previous, Column);

    /// <summary>Whether the column is not unusually constant. If it is, the position of its one value says nothing more.</summary>
    public bool Varies => !IsUnusuallyConstant(Block);

    /// <summary>Recognizes other units; null unless the column is a varying quantity.</summary>
    public UnitChange? Units => Varies && !History.IsCalendar ? History.Units : null;

    /// <summary>Whether the column hardly changes within the live windows, about which the history then says little.</summary>
    public bool HasShortWindows => Memory.MaxTopFraction >= LostFraction;

    /// <summary>Whether the column has moved faster than between any two neighboring blocks of its history.</summary>
    public bool IsAbrupt => Timing.FollowsPrevious && Distance > JumpFactor * Limits.MaxJump;

    /// <summary>Whether the block is near the previous one, or near any of the history.</summary>
    public bool IsFamiliar =>
        Math.Min(DistanceToHistory(Block), Distance)
        <= Math.Max(NoveltyFactor * Limits.MaxJump, MinJump);

    /// <summary>Whether the previous block could be one of the history.</summary>
    public bool PreviousResemblesHistory => DistanceToHistory(Previous) <= MinJump;

    /// <summary>Whether a number has enough distinct values for a default or a stale copy to stand out.</summary>
    public bool CanShowDefaults
    {
        get
        {
            if (Column.IsCategory || !Varies || History.Distinct.Length <= 2)
                return false;

            // Zeros stand out even in short windows if the history has none, or if its blocks are as uniform.
            return !(
                HasShortWindows && Limits.MaxTopFraction < LostFraction && History.FractionOf(0) > 0
            );
        }
    }

    /// <summary>Whether a move of the distribution can be a fault. A counter is expected to rise.</summary>
    public bool CanJump => Varies && !(History.IsCounter && Block.Mean >= Previous.Mean);

    private double MinJump =>
        Column.IsCategory ? MinCategoryJump : MinJumpDeviations * History.Deviation;

    /// <summary>Creates the incident of a move without a known cause.</summary>
    public Incident ReportJump(double fraction, string text) =>
        Report(IncidentCause.Jump, fraction, text, Replays.Match(Index, History, Sorted));

    /// <summary>Creates the incident of known categories that have become unknown ones.</summary>
    /// <param name="unknown">The fraction of the rows with such a category.</param>
    public Incident ReportRenaming(double unknown, string text) =>
        Report(
            IncidentCause.RenamedCategories,
            unknown,
            text,
            Replays.Replace(Index, unknown, Column.Unknown)
        ) with
        {
            IsCertain = true,
        };

    /// <summary>Creates the incident of all values in another unit.</summary>
    public Incident ReportConversion(UnitConversion conversion) =>
        Report(
            IncidentCause.UnitChange,
            1,
            $"The values of {Name} {conversion.Describe()}: did the unit change?",
            Replays.Map(Index, (value, _) => conversion.Apply(value))
        ) with
        {
            IsCertain = true,
            MayBeSeason =
                conversion.Offset == 0
                && Units!.Find(Sorted, Block, Previous, Limits.Blocks, needsLargeFactor: true)
                    is null,
        };

    /// <summary>Describes the change of the mean, or of the category that changed most.</summary>
    public string Describe()
    {
        if (!Column.IsCategory)
            return Invariant($"its mean went from {Previous.Mean:G4} to {Block.Mean:G4}");

        var code = Enumerable
            .Range(0, Column.Rare)
            .MaxBy(each => Math.Abs(Block.Shape[each] - Previous.Shape[each]));
        return $"'{Column.Categories[code]}' went from {Percent(Previous.Shape[code])} to {Percent(Block.Shape[code])} of the rows";
    }

    private double DistanceToHistory(BlockSummary block) =>
        Limits.Blocks.Min(earlier => block.DistanceTo(earlier, Column));
}
