namespace OrleansMl.Core.Outcomes;

/// <summary>
/// A cell of <see cref="OutcomeColumns.Scores"/>: the row's weight, and then the loss and the cost of each <see cref="Contender"/>. A row
/// that was not scored has zeros. An unknown figure is -1, because the statistics of a dataset cannot have NaN.
/// </summary>
/// <remarks>
/// The scores are part of their row, so they share its fate. They count once however often a cycle is repeated, move when the row is held
/// or accepted, and go when it is erased. They outlive the predictions and the versions.
/// </remarks>
internal readonly ref struct RowScores(Span<float> cell)
{
    public const int Length = 9;

    private const float Unknown = -1;

    private readonly Span<float> _cell = cell;

    public double Weight
    {
        get => _cell[0];
        set => _cell[0] = Math.Max(0, Pack(value));
    }

    /// <summary>Returns the cell of a row among those of a column.</summary>
    public static RowScores At(float[] column, int row) => new(column.AsSpan(row * Length, Length));

    /// <summary>Returns the figure of <see cref="Core.Outcomes.Races.RaceLoss.Of"/>, or NaN.</summary>
    public double LossOf(Contender contender) => Unpack(_cell[1 + (2 * (int)contender)]);

    /// <summary>Returns the cost, or NaN.</summary>
    public double CostOf(Contender contender) => Unpack(_cell[2 + (2 * (int)contender)]);

    public void Set(Contender contender, double loss, double cost)
    {
        _cell[1 + (2 * (int)contender)] = Pack(loss);
        _cell[2 + (2 * (int)contender)] = Pack(cost);
    }

    private static float Pack(double value) =>
        double.IsNaN(value) ? Unknown : (float)Math.Min(value, float.MaxValue);

    private static double Unpack(float value) => value < 0 ? double.NaN : value;
}
