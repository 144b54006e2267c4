using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Calendars;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Calendars;

/// <summary>Holds the cells of a forecast's time columns as one code per row, until all rows show what they mean. Not thread-safe.</summary>
internal sealed class TimeCells(ForecastPlan plan)
{
    private const int MaxQuoted = 60;

    private readonly ColumnKind?[] _kinds = [.. plan.TimeInputs().Select(input => input.Kind)];
    private readonly List<string> _texts = [];
    private readonly Dictionary<string, int> _codes = [];
    private readonly Dictionary<long, long?> _times = [];

    /// <summary>The number of columns.</summary>
    public int Count => _kinds.Length;

    /// <summary>The columns' names, for messages.</summary>
    public string Names =>
        string.Join(", ", plan.Columns().Take(Count).Select(name => $"'{name}'"));

    /// <summary>Whether a cell is its own code.</summary>
    private bool IsNumeric => _kinds is [ColumnKind.Date or ColumnKind.Integer];

    /// <summary>Returns the code of a row's time; null if a cell is missing.</summary>
    /// <param name="columns">Begins with the time columns.</param>
    public long? Encode(IReadOnlyList<ColumnBatch> columns, int row)
    {
        if (IsNumeric)
            return columns[0].Missing?[row] is true ? null : columns[0].Integers![row];

        string?[] cells = [.. _kinds.Select((kind, i) => TextOf(kind, columns[i], row))];
        if (cells.Any(string.IsNullOrEmpty))
            return null;

        var text = string.Join(TimeNotation.ColumnSeparator, cells);
        if (_codes.TryAdd(text, _texts.Count))
            _texts.Add(text);
        return _codes[text];
    }

    /// <summary>Returns the time of a code; null if it is not in the notation, which must be the same in every call.</summary>
    public long? Decode(long code, TimeNotation? notation)
    {
        if (notation is null)
            return code;
        if (!_times.TryGetValue(code, out var time))
        {
            time = Read(TextOf(code), notation);
            _times[code] = time;
        }
        return time;
    }

    /// <summary>Reads a time. A spreadsheet may have turned 2024-03 into Mar-24 or a date, so other clear notations count too.</summary>
    public static long? Read(string text, TimeNotation notation)
    {
        if ((notation.Read(text) ?? TimeNotation.ReadIso(text)) is { } time)
            return time;

        return
            NotationDetection.FindDeclared(text, notation.Resolution.Name) is { } other
            && other.Resolution == notation.Resolution
            ? other.Read(text)
            : null;
    }

    /// <summary>Returns the notation of some rows; null if they are dates, or integers that count steps.</summary>
    /// <exception cref="InvalidInputException">They are no times.</exception>
    public TimeNotation? Detect(IEnumerable<Observation> rows, int firstImport)
    {
        if (_kinds is [ColumnKind.Date])
            return null;

        // Appended files may write their periods in another way, which serving has already accepted.
        var notation = Find(rows)
            ?? (IsNumeric ? null : Find(rows.Where(row => row.Import == firstImport)));
        if (notation is not null || IsNumeric || _texts.Count == 0)
            return notation;

        var advice = _kinds switch
        {
            [ColumnKind.Number] =>
                $"If the decimals number months or weeks, import the dataset with --column {plan.Columns()[0]}=text.",
            [_] =>
                "If the year has a column of its own, name both: time: [year, month]. If day and month are ambiguous, import the column as dates.",
            _ => "Name the columns from the calendar year downward, such as [year, month, day].",
        };
        throw new InvalidInputException(
            $"time: expected dates, integers or periods such as 2024-03, 2024Q1 and 2024-W05 in {Names}, got {Quote(0)} to {Quote(_texts.Count - 1)}. {advice}"
        );
    }

    /// <summary>Describes a code that <see cref="Decode"/> cannot read.</summary>
    public string DescribeUnread(long code, TimeGrid grid) =>
        $"expected {grid.Notation!.Resolution.Name} such as {grid.Format(grid.Anchor)} in {Names}, got {Quote(code)}";

    private TimeNotation? Find(IEnumerable<Observation> rows) =>
        NotationDetection.Find(
            rows.Select(row => row.Time).Distinct().Select(TextOf),
            Names,
            _kinds is [{ } kind] ? kind : ColumnKind.Text
        );

    private string Quote(long code) =>
        $"'{string.Concat(TextOf(code).Replace(TimeNotation.ColumnSeparator, '-').Take(MaxQuoted))}'";

    private string TextOf(long code) =>
        IsNumeric ? code.ToString(CultureInfo.InvariantCulture) : _texts[(int)code];

    private static string? TextOf(ColumnKind? kind, ColumnBatch column, int row)
    {
        if (column.Numbers is { } numbers)
            return double.IsNaN(numbers[row])
                ? null
                : numbers[row].ToString(CultureInfo.InvariantCulture);
        if (CategoryText.Of(column: null, column, row) is not { } text)
            return null;
        return kind is ColumnKind.Date
            ? DatasetDates.Format(column.Integers![row])
            : ValueText.Normalize(text);
    }
}
