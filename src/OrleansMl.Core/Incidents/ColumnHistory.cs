using System.Numerics.Tensors;
using OrleansMl.Core.Datasets.Profiles;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Incidents;

/// <summary>What a column's history shows regardless of the size of a block. Immutable.</summary>
internal sealed class ColumnHistory
{
    private const double MaxNovelFraction = 0.05;

    private static readonly int[] CycleLengths = [7, 12, 24];

    public ColumnHistory(SampledColumn column, double[] values)
    {
        Column = column;
        Values = values;
        Sorted = BlockSummary.Sort(values);
        if (column.IsOpaque || Sorted.Length == 0)
            return;

        var present = Array.FindAll(values, double.IsFinite);
        Distinct = [.. Sorted.Distinct()];
        Deviation = TensorPrimitives.StdDev<double>(Sorted);
        IsOrdered = TimeOrder.DependsOnPosition(present, Sorted);
        var periods = TimeOrder.SplitIntoPeriods(present);
        if (column.IsCategory)
        {
            SteadyCategories =
            [
                .. Enumerable
                    .Range(0, column.Rare)
                    .Where(code => Array.TrueForAll(periods, period => period.Contains(code))),
            ];
            return;
        }

        Units = new UnitChange(present, Distinct);
        IsCounter = Distinct.Length > 2 && present.AsSpan().SequenceEqual(Sorted);
        var split = present.Length * 4 / 5;
        var early = present[..split].ToHashSet();
        RepeatsValues =
            present[split..].Count(value => !early.Contains(value))
            < MaxNovelFraction * (present.Length - split);
        var isConsecutive =
            Array.TrueForAll(Distinct, double.IsInteger) && Range == Distinct.Length - 1;
        Cycle = isConsecutive && CycleLengths.Contains(Distinct.Length) ? Distinct.Length : 0;
        IsCalendar =
            ColumnNameHints.IsCalendar(column.Name) || ColumnNameHints.IsClock(column.Name);
    }

    public SampledColumn Column { get; }

    /// <summary>The values in the order of their rows, with the missing ones.</summary>
    public double[] Values { get; }

    /// <summary>The values that are not missing, in ascending order.</summary>
    public double[] Sorted { get; }

    public double[] Distinct { get; } = [];

    public double Range => Sorted[^1] - Sorted[0];

    public double Deviation { get; }

    /// <summary>Whether the values depend on the position of their row, so that neighboring blocks show how fast they change.</summary>
    public bool IsOrdered { get; }

    /// <summary>Whether the values only ever rise, as order numbers and years do.</summary>
    public bool IsCounter { get; }

    /// <summary>Whether nearly all late values occurred earlier too, so that a new one is remarkable.</summary>
    public bool RepeatsValues { get; }

    /// <summary>The number of values of an hour, weekday or month; 0 for other columns.</summary>
    public int Cycle { get; }

    /// <summary>Whether the column is a part of a date, which moves on as time passes.</summary>
    public bool IsCalendar { get; }

    /// <summary>The codes of the categories that occur in every period.</summary>
    public int[] SteadyCategories { get; } = [];

    public UnitChange? Units { get; }

    /// <summary>Returns the fraction of the history that has a value.</summary>
    public double FractionOf(double value) =>
        (double)OrderStatistics.Locate(Sorted, value).Equal / Sorted.Length;

    /// <summary>Returns a value's rank from 0 to 1. A tied value is at the given fraction of its ties.</summary>
    public double RankOf(double value, double amongTies = 0.5)
    {
        var (below, equal) = OrderStatistics.Locate(Sorted, value);
        return (below + (amongTies * equal)) / Sorted.Length;
    }
}
