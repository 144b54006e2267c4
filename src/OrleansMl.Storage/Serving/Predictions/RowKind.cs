namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>A kind of stored prediction, as a condition on its state and in SQL.</summary>
/// <param name="InBlocks">Selects the rows of <c>oml_outcome_block</c> that have one. It repeats the condition of exactly one partial index.</param>
/// <param name="InEarlierRows">The condition for <see cref="EarlierRows"/>.</param>
/// <param name="CountColumn">The column that counts such rows in a block, if there is one.</param>
internal sealed record RowKind(
    Func<RowState, bool> Includes,
    string InBlocks,
    string InEarlierRows,
    string? CountColumn = null
)
{
    public static RowKind All { get; } = new(_ => true, "kinds > 0", "true", "items");

    /// <summary>Those that await their outcome for continuous training.</summary>
    public static RowKind Open { get; } =
        new(
            state => state is { IsUncollected: true, Outcome: RowOutcome.Open },
            "(kinds & 1) > 0",
            "row_state < 2 AND joined = 0",
            "open_items"
        );

    /// <summary>Those whose outcome awaits a cycle.</summary>
    public static RowKind Joined { get; } =
        new(
            state => state is { IsUncollected: true, Outcome: RowOutcome.Joined },
            "(kinds & 34) > 0 AND joined_items > 0",
            "row_state < 2 AND joined = 1",
            "joined_items"
        );

    /// <summary>The same, found by the arrival of their outcomes.</summary>
    public static RowKind Arrived { get; } = Joined with { InBlocks = "(kinds & 2) > 0" };

    /// <summary>Those that a cycle can claim for the first time.</summary>
    public static RowKind Claimable { get; } =
        new(
            state => state is { IsUncollected: true, Outcome: not RowOutcome.Open, Claims: 0 },
            "(kinds & 34) > 0",
            "row_state < 2 AND joined IN (1, 2) AND claims IS NULL"
        );

    /// <summary>Those that were corrected after their claim, or whose cycle was interrupted.</summary>
    public static RowKind ClaimedBefore { get; } =
        new(
            state => state is { IsUncollected: true, Outcome: not RowOutcome.Open, Claims: > 0 },
            "(kinds & 4) > 0",
            "row_state < 2 AND claims > 0 AND joined + 0 > 0"
        );

    /// <summary>Those that could still become a row, and that no cycle has claimed.</summary>
    public static RowKind Unclaimed { get; } =
        new(
            state =>
                state is { IsUncollected: true, Outcome: not RowOutcome.Unobservable, Claims: 0 },
            "kinds > 0 AND (kinds & 3) > 0",
            "row_state < 2 AND joined IN (0, 1) AND claims IS NULL"
        );

    public static RowKind Untracked { get; } =
        new(state => state.Stage is RowStage.Untracked, "(kinds & 8) > 0", "row_state IS NULL");

    /// <summary>Those that continuous training does not await.</summary>
    public static RowKind Finished { get; } =
        new(
            state => !state.IsUncollected,
            "kinds > 0 AND (kinds & 24) > 0",
            "(row_state IS NULL OR row_state = 2)"
        );

    /// <summary>Those whose outcome a cycle has skipped, because it is about another label.</summary>
    public static RowKind SetAside { get; } =
        new(
            state =>
                state is { Stage: RowStage.Collected, Outcome: not RowOutcome.Open, Claims: 0 },
            Finished.InBlocks,
            "row_state = 2 AND joined IN (1, 2) AND claims IS NULL"
        );

    /// <summary>Returns a state's bits in the column <c>kinds</c>, which the migration that creates it lists.</summary>
    public static int BitsOf(RowState state) =>
        state switch
        {
            { Stage: RowStage.Untracked } => 8,
            { Stage: RowStage.Collected } => 16,
            { Outcome: RowOutcome.Open } => 1,
            _ => (state.Outcome is RowOutcome.Joined ? 2 : 32) | (state.Claims > 0 ? 4 : 0),
        };
}
