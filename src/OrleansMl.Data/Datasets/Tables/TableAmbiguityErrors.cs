using OrleansMl.Contracts;
using OrleansMl.Data.Datasets.Tables.Cells;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Creates errors for ambiguities that the user must resolve, listing both interpretations and the options that select them.</summary>
/// <param name="isWhole">Whether the whole file was scanned. If not, later rows may resolve the ambiguity.</param>
internal sealed class TableAmbiguityErrors(bool isWhole)
{
    public Exception Number(string column, CellPlace cell)
    {
        var point = NumberText.ValueOf(cell.Text, NumberText.Point);
        var comma = NumberText.ValueOf(cell.Text, NumberText.Comma);
        return CreateError(
            FormattableString.Invariant(
                $"{cell.File}, column '{column}': {cell.Text} (line {cell.Line}) is ambiguous: it could be {point} or {comma}. Set 'decimal-mark=.' if it means {point}, or 'decimal-mark=,' if it means {comma}."
            )
        );
    }

    public Exception Date(string column, CellPlace cell, int lastYear)
    {
        _ = DateText.TryRead(cell.Text, out var date);
        date = date.Until(lastYear);
        var day = Day(date.DayFirst);
        var month = Day(date.MonthFirst);
        return CreateError(
            Invariant(
                $"{cell.File}, column '{column}': {cell.Text} (line {cell.Line}) is ambiguous: it could be {day} or {month}. Set date-order=dmy if it means {day}, or date-order=mdy if it means {month}."
            )
        );
    }

    public Exception Century(string column, CellPlace cell, int year, int thisYear) =>
        CreateError(
            Invariant(
                $"{cell.File}, column '{column}': {cell.Text} (line {cell.Line}) is ambiguous: its year could be {year - 100} or {year}. Set last-year to the latest year that the file can mean: last-year={thisYear} for past dates, or last-year={year} if it means {year}."
            )
        );

    public Exception Orders(string column, CellPlace day, CellPlace month) =>
        CreateError(
            Invariant(
                $"{day.File}, column '{column}': {day.Text} (line {day.Line}) has the day first, but {month.Text} (line {month.Line}) has the month first. Use one date format, or read the column as text (column {column}=text)."
            )
        );

    public Exception Percent(string column, long with, long without) =>
        CreateError(
            Invariant(
                $"Column '{column}': {with} numbers have a percent sign and {without} do not. Use one format throughout the column. Alternatively, use the option 'column {column}=number' to drop the sign, or 'column {column}=text' to keep the values unchanged."
            )
        );

    public Exception Unit(string column, string unit, long with, long without) =>
        CreateError(
            Invariant(
                $"Column '{column}': {with} numbers have the unit '{unit}' and {without} values do not. Use one format throughout the column. Alternatively, use the option 'column {column}=number' to drop the unit, or 'column {column}=text' to keep the values unchanged."
            )
        );

    public Exception TypeMismatch(
        string column,
        CellPlace cell,
        long others,
        long values,
        string kind
    ) =>
        CreateError(
            Invariant(
                $"{cell.File}, line {cell.Line}, column '{column}': found '{cell.Text}'{(others > 1 ? Invariant($" and {others - 1} more invalid {(others == 2 ? "value" : "values")}") : "")} among {values} {kind}. Set missing='{cell.Text}' to treat that value as missing. Alternatively, use the option 'column {column}=text' to read the column as text."
            )
        );

    /// <summary>Restarts with a full scan unless one was already done.</summary>
    public void RequireWhole()
    {
        if (!isWhole)
            throw new ReadAgainException();
    }

    private static string Day(long? microseconds) =>
        DateTime
            .UnixEpoch.AddTicks((microseconds ?? 0) * TimeSpan.TicksPerMicrosecond)
            .ToString("d MMMM yyyy", System.Globalization.CultureInfo.InvariantCulture);

    public Exception CreateError(string question) =>
        isWhole ? new InvalidInputException(question) : new ReadAgainException(question);
}
