using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Erasure;
using OrleansMl.Data.Datasets.Tables.Cells;

namespace OrleansMl.Data.Erasure;

/// <summary>Tries both decimal marks, both date orders and both centuries, because an erasure does not know the file that a value came from.</summary>
internal sealed class CellParser : ICellParser
{
    private static readonly DatasetColumn Numbers = new() { Name = "", Kind = ColumnKind.Number };

    public IReadOnlyList<TypedValue> Parse(string cell)
    {
        List<TypedValue> values = [];
        if (DateText.TryRead(cell, out var date))
            values.AddRange(
                new[] { date, date.Until(1999) }
                    .SelectMany(each => new[] { each.DayFirst, each.MonthFirst })
                    .OfType<long>()
                    .Select(day => new TypedValue(ColumnKind.Date, DatasetDates.Format(day)))
            );

        foreach (var mark in new[] { NumberText.Point, NumberText.Comma })
        {
            if (NumberText.TryParse(cell, mark, out long integer))
                values.Add(new(ColumnKind.Integer, integer.ToString(CultureInfo.InvariantCulture)));
        }

        // An ID such as 12e3 is hexadecimal, and must not match 12000.
        if (
            !cell.AsSpan().ContainsAny('e', 'E')
            || cell.AsSpan().ContainsAny(NumberText.Point, NumberText.Comma, '+')
        )
            values.AddRange(ParseNumber(cell));
        return [.. values.Distinct()];
    }

    private static TypedValue[] ParseNumber(string cell) =>
        NumberText.TryParse(cell, NumberText.Point, out double number)
        || NumberText.TryParse(cell, NumberText.Comma, out number)
            ? [new(ColumnKind.Number, RowId.TextOf(Numbers, new() { Numbers = [number] }, 0)!)]
            : [];
}
