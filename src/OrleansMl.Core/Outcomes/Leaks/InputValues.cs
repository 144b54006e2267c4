using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Leakage;

namespace OrleansMl.Core.Outcomes.Leaks;

/// <summary>The cells of one input in an <see cref="InputSample"/>, as <see cref="Encode"/> gives them.</summary>
/// <param name="Labeled">Of the rows with a label.</param>
/// <param name="Open">Of the others.</param>
/// <param name="Outcomes">Each labeled row's class, or the rank of its number.</param>
internal sealed record InputValues(
    DatasetColumn Column,
    double[] Labeled,
    double[] Open,
    double[] Outcomes,
    bool HasClasses
)
{
    /// <summary>A leak with less skill leaves most of the work to the other inputs, and an honest input with more is rare.</summary>
    public const double MinSkill = 0.5;

    // The most frequent value may be the first member of an enum, but also the only region of a pilot.
    private const double MinSkillOfUsualValue = 0.8;

    private const int Bins = 32;
    private const int MinRowsPerBin = 5;

    private double? _skill;

    /// <summary>The fraction of the label's variance that this input explains alone, adjusted for the number of its values.</summary>
    public double Skill => _skill ??= MeasureSkill();

    /// <summary>Returns a cell as one number, which is NaN for a missing value and an empty string.</summary>
    public static double Encode(ColumnBatch column, int row) =>
        column.Texts?[row] is "" ? double.NaN : CellCodes.Read(column, row, rows: 1);

    /// <summary>Checks whether a value is what a property has before it is set: null, 0, false or the first day of the year 1.</summary>
    public bool IsDefault(double value) =>
        double.IsNaN(value)
        || (
            Column.Kind is ColumnKind.Date
                ? value < DatasetDates.Of(DateTime.MinValue.AddDays(1))
                : value == 0
        );

    /// <summary>Returns the fraction of the labeled rows that have a value.</summary>
    public double FractionOf(double value) =>
        (double)Labeled.Count(value.Equals) / Math.Max(1, Labeled.Length);

    /// <summary>Checks whether the model relies on this input, and a value that all new cases share can mean that it is not set yet.</summary>
    public bool IsPlaceholder(double value) =>
        Skill >= MinSkill
        && (
            IsDefault(value)
            || (FractionOf(value) == 0 && (Column.Kind is ColumnKind.Text || value == -1))
            || (FractionOf(value) >= 0.5 && Skill >= MinSkillOfUsualValue)
        );

    /// <summary>Returns the most labeled rows in succession that have a value.</summary>
    public int FindLongestRun(double value)
    {
        var run = 0;
        return Labeled
            .Select(each => run = each.Equals(value) ? run + 1 : 0)
            .DefaultIfEmpty()
            .Max();
    }

    private double MeasureSkill()
    {
        // A frequent value gets a bin of its own, and the others are binned by their ranks. Rare strings have no order.
        var counts = Labeled.CountBy(value => value).ToDictionary();
        var ranks = RankStatistics.Ranks(Labeled, Enumerable.Range(0, Labeled.Length));
        var rowsPerBin = Math.Max(MinRowsPerBin, Labeled.Length / Bins);
        List<double[]> bins =
        [
            .. Outcomes
                .Index()
                .GroupBy(row => BinOf(row.Index), row => row.Item)
                .Select(bin => bin.ToArray()),
        ];
        var total = SumSquares(Outcomes);
        return total > 0 && Labeled.Length >= 2 * bins.Count
            ? 1
                - (
                    bins.Sum(SumSquares)
                    / (Labeled.Length - bins.Count)
                    / (total / (Labeled.Length - 1))
                )
            : 0;

        (bool IsValue, double Code) BinOf(int row) =>
            (Labeled[row], Column.Kind is ColumnKind.Text) switch
            {
                (var value, _) when IsDefault(value) || counts[value] >= rowsPerBin => (
                    true,
                    value
                ),
                (var value, true) => counts[value] >= MinRowsPerBin ? (true, value) : (false, 0),
                _ => (false, Math.Floor(ranks[row] / rowsPerBin)),
            };
    }

    private double SumSquares(double[] outcomes)
    {
        if (outcomes.Length == 0)
            return 0;
        if (HasClasses)
            return outcomes.Length
                - (
                    outcomes.CountBy(label => label).Sum(each => Math.Pow(each.Value, 2))
                    / outcomes.Length
                );

        var mean = outcomes.Average();
        return outcomes.Sum(outcome => Math.Pow(outcome - mean, 2));
    }
}
