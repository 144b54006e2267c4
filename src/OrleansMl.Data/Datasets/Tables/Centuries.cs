using OrleansMl.Contracts;
using OrleansMl.Core.Datasets.Normalization;
using OrleansMl.Data.Datasets.Tables.Cells;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Decides the century of a column's two-digit years.</summary>
/// <param name="specified">The option <c>last-year</c>, if the caller or the dataset has it.</param>
internal sealed class Centuries(int? specified, int thisYear, TableAmbiguityErrors ambiguities)
{
    // Due dates lie a few years ahead, and records go back some decades. Between the two, either century is likely.
    private const int NearFuture = 10;
    private const int FarFuture = 40;

    /// <summary>Sets the years that the column's two-digit years can mean.</summary>
    /// <exception cref="InvalidInputException">A year is ambiguous, or the option is out of range.</exception>
    public ColumnReading Apply(ColumnReading reading, string name, ColumnTypeEvidence evidence)
    {
        if (specified is < 1900 or > 2199)
            throw new InvalidInputException(
                Invariant($"last-year: expected 1900 to 2199, got {specified}.")
            );

        var settled = ColumnHeaders.IsBirthDate(name)
            ? Math.Min(specified ?? thisYear, thisYear)
            : specified;
        if (settled is { } year)
            return reading with { LastYear = year, LastSettledYear = year };

        var last = thisYear + FarFuture;
        var years = evidence
            .ShortYears.Select(each => (Year: DateCell.YearOf(each.Key, last), Cell: each.Value))
            .OrderBy(each => each.Year)
            .ToList();
        if (years is not [.., var latest] || latest.Year <= thisYear)
            return reading with { LastYear = last, LastSettledYear = thisYear };

        // Among the dates of earlier decades, a year of the near future may as well be the oldest.
        ambiguities.RequireWhole();
        return latest.Year <= thisYear + NearFuture && years[0].Year / 100 == latest.Year / 100
            ? reading with
            {
                LastYear = last,
                LastSettledYear = last,
            }
            : throw ambiguities.Century(name, latest.Cell, latest.Year, thisYear);
    }
}
