using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Converts an expression's value to the kind of column that receives it.</summary>
internal static class Results
{
    /// <summary>The kind for an undeclared result. Booleans and integers stay numbers, because models were trained on them as numbers.</summary>
    public static ColumnKind KindOf(TypedSql value)
    {
        if (value.IsTemporal)
            return ColumnKind.Date;
        return value.Type is SqlType.Text ? ColumnKind.Text : ColumnKind.Number;
    }

    public static TypedSql Convert(TypedSql value, ColumnKind kind) =>
        kind switch
        {
            ColumnKind.Number => Conversions.ToDouble(value, "the type number"),
            ColumnKind.Integer => ToInteger(Conversions.ToNumber(value, "the type integer")),
            ColumnKind.Boolean => Conversions.ToCondition(value, "a boolean result"),
            ColumnKind.Date when value.Type is SqlType.Text => value.Map<string>(
                SqlType.Timestamp,
                text => ParseDate(text)
            ),
            ColumnKind.Date => Conversions.ToTimestamp(value, "the type date"),
            _ => ToText(value),
        };

    /// <summary>Leaves booleans and numbers to SQLite, which writes a boolean as 1 or 0: slices and stored text features expect that.</summary>
    public static TypedSql ToText(TypedSql value)
    {
        var number = value.Type is SqlType.Interval ? Casts.To(value, SqlType.Double) : value;
        if (!number.IsNumeric)
            return Casts.To(number, SqlType.Text);

        var finite = number.Map<object>(number.Type, each =>
            each is double real && !double.IsFinite(real) ? null : each
        );
        return TypedSql.Native(SqlType.Text, sql => $"CAST({sql[0]} AS TEXT)", finite);
    }

    private static TypedSql ToInteger(TypedSql number) =>
        number.Type is SqlType.Integer
            ? number
            : number.Map<double>(SqlType.Integer, value => Exactly(value));

    private static long? Exactly(double value)
    {
        if (!double.IsFinite(value))
            return null;
        return double.IsInteger(value)
            ? checked((long)value)
            : throw new SqlExpressionException(
                $"expected an integer, got {SqlValueText.Format(value)}; declare the type as 'number', or use round()"
            );
    }

    private static long ParseDate(string text) =>
        DatasetDates.TryParse(text, out var time)
            ? time
            : throw new SqlExpressionException(
                $"expected a date such as 2025-03-01, got {SqlExpressionException.Show(text)}"
            );
}
