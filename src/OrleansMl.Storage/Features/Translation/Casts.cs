using System.Globalization;
using OrleansMl.Core.Datasets;
using OrleansMl.Storage.Features.Syntax;
using static System.FormattableString;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Converts a value to another type as DuckDB's CAST does.</summary>
internal static class Casts
{
    private const int MaxPrecision = 38;

    /// <summary>Translates CAST and TRY_CAST.</summary>
    /// <param name="operands">The value, then the type's precision and scale if they are given.</param>
    /// <param name="typeName">The type as it is written, in lower case.</param>
    /// <param name="isTry">Whether a value that cannot be converted becomes NULL.</param>
    public static TypedSql Explicit(IReadOnlyList<TypedSql> operands, string typeName, bool isTry)
    {
        var value = operands[0];
        var (type, scale, convert) = TargetOf(operands, typeName, isTry);
        if (type is SqlType.Interval)
            return To(value, type);
        if (!isTry)
            return value.Map(type, convert) with { Scale = scale };

        return value.Map<object>(type, each => OrNull(convert, each)) with
        {
            Scale = scale,
        };
    }

    /// <summary>Converts a value for an operation that needs another type.</summary>
    public static TypedSql To(TypedSql value, SqlType type, int scale = 0)
    {
        var isSameRepresentation = (value.Type, type) switch
        {
            (SqlType.Null, _) or (_, SqlType.Any) => true,
            (SqlType.Boolean, SqlType.Integer) => true,
            (SqlType.Decimal, SqlType.Double) => true,
            (_, SqlType.DateOrTimestamp or SqlType.Timestamp) when value.IsTemporal => true,
            _ => value.Type == type,
        };
        if (isSameRepresentation)
            return value with { Type = type, Scale = scale };
        if (type is SqlType.Interval && value.Has(SqlTraits.StringLiteral))
            return Intervals.Parse((string)value.Value!);

        return value.Map(type, Converter(value, type, scale)) with
        {
            Scale = scale,
        };
    }

    private static (SqlType, int, Func<object, object?>) TargetOf(
        IReadOnlyList<TypedSql> operands,
        string typeName,
        bool isTry
    )
    {
        var value = operands[0];
        var isText = value.Type is SqlType.Text;
        switch (typeName)
        {
            case "decimal" or "numeric":
                var (precision, scale) = PrecisionOf(operands);
                var toDecimal = Converter(value, SqlType.Decimal, scale);
                return (SqlType.Decimal, scale, each =>
                    Decimals.Fit((double)toDecimal(each)!, precision, scale)
                );

            // CAST(x AS INTEGER) has 64 bits in stored SQLite expressions, so only TRY_CAST applies DuckDB's narrower ranges.
            case "tinyint"
            or "smallint"
            or "int"
            or "integer"
            or "int4" when isTry:
                var limit = typeName switch
                {
                    "tinyint" => sbyte.MaxValue,
                    "smallint" => short.MaxValue,
                    _ => int.MaxValue,
                };
                var toInteger = Converter(value, SqlType.Integer, 0);
                return (SqlType.Integer, 0, each =>
                    toInteger(each) is long n && n <= limit && n >= ~limit ? n : null
                );

            case "timestamp"
            or "datetime" when isText:
                return (SqlType.Timestamp, 0, each =>
                    SqlValueText.ParseTimestamp((string)each).Local
                );

            case "timestamptz" when isText:
                return (SqlType.Timestamp, 0, each => ParseUtc((string)each));

            case "interval":
                return (SqlType.Interval, 0, each => each);

            default:
                var type = TypeOf(typeName);
                return (type, 0, Converter(value, type, 0));
        }
    }

    private static SqlType TypeOf(string name) =>
        name switch
        {
            "boolean" or "bool" => SqlType.Boolean,
            "bigint" or "int8" or "long" or "hugeint" => SqlType.Integer,
            "integer" or "int" or "int4" or "smallint" or "tinyint" => SqlType.Integer,
            "double" or "float8" or "real" or "float" => SqlType.Double,
            "text" or "varchar" or "string" or "char" => SqlType.Text,
            "date" => SqlType.Date,
            "timestamp" or "datetime" or "timestamptz" => SqlType.Timestamp,
            "time" => throw new SqlExpressionException(
                "the type TIME is not supported; use hour() and minute(), or strftime(column, '%H:%M')"
            ),
            _ => throw new SqlExpressionException(
                $"expected one of the types BOOLEAN, BIGINT, DOUBLE, DECIMAL, TEXT, DATE, TIMESTAMP or INTERVAL, got {SqlExpressionException.Show(name)}"
            ),
        };

    private static (int Precision, int Scale) PrecisionOf(IReadOnlyList<TypedSql> operands) =>
        operands switch
        {
            [_] => (18, 3),
            [_, { Value: long precision and >= 1 and <= MaxPrecision }] => ((int)precision, 0),
            [_, { Value: long precision and >= 1 and <= MaxPrecision }, { Value: long scale }]
                when scale >= 0 && scale <= precision => ((int)precision, (int)scale),
            _ => throw new SqlExpressionException(
                $"DECIMAL needs a precision of 1 to {MaxPrecision} and a scale between 0 and the precision"
            ),
        };

    private static Func<object, object?> Converter(TypedSql value, SqlType type, int scale)
    {
        if (value.Type is SqlType.Interval && type is >= SqlType.Integer and <= SqlType.Double)
        {
            var fromDays = Converter(value with { Type = SqlType.Double }, type, scale);
            return each => fromDays((double)each / SqlCalendar.Day);
        }

        var isScalar = value.IsNumeric || value.Type is SqlType.Text or SqlType.Any or SqlType.Null;
        var isDecimal = value.Type is SqlType.Decimal;
        var isTimeOrText =
            value.IsTemporal || value.Type is SqlType.Text or SqlType.Any or SqlType.Null;
        return type switch
        {
            SqlType.Text when isScalar || value.IsTemporal => each => Format(each, value),
            SqlType.Boolean when isScalar => each =>
                each is string text ? SqlValueText.ParseBoolean(text) : ToDouble(each) != 0,
            SqlType.Integer when isDecimal => each =>
                checked((long)Decimals.HalfAway((double)each)),
            SqlType.Integer when isScalar => each => ToInteger(each),
            SqlType.Decimal when isDecimal => each =>
                Decimals.Round((double)each, value.Scale, scale),
            SqlType.Decimal when isScalar => each =>
                each is string text ? SqlValueText.ParseDecimal(text, scale) : ToDouble(each),
            SqlType.Double when isScalar => each => ToDouble(each),
            SqlType.Date when isTimeOrText => each => ToDate(each, value),
            SqlType.Timestamp or SqlType.DateOrTimestamp when isTimeOrText => each =>
                value.IsTemporal ? each : ParseWithoutOffset(Format(each, value)),
            SqlType.Interval when value.Type is SqlType.Months => each =>
                (long)each * 30.0 * SqlCalendar.Day,
            _ => throw new SqlExpressionException(
                $"{value.TypeName} cannot be converted to {TypedSql.NameOf(type)}{HintFor(value, type)}"
            ),
        };
    }

    private static string HintFor(TypedSql value, SqlType type)
    {
        if (value.IsTemporal || value.Type is SqlType.Interval)
            return "; epoch() returns its seconds as a number";
        if (type is SqlType.Interval)
            return "; write a literal such as INTERVAL 3 DAY, or INTERVAL (column) DAY";
        return value.IsNumeric ? "; to_timestamp() converts seconds since 1970" : "";
    }

    private static object? OrNull(Func<object, object?> convert, object value)
    {
        try
        {
            return convert(value);
        }
        catch (Exception error) when (error is SqlExpressionException or OverflowException)
        {
            return null;
        }
    }

    private static long ToInteger(object value) =>
        value switch
        {
            string text => SqlValueText.ParseInteger(text),
            double number => checked((long)Math.Round(number, MidpointRounding.ToEven)),
            _ => (long)value,
        };

    private static double ToDouble(object value) =>
        value switch
        {
            string text => SqlValueText.ParseDouble(text),
            long integer => integer,
            _ => (double)value,
        };

    private static long ToDate(object value, TypedSql source) =>
        SqlCalendar.Floor(
            source.IsTemporal
                ? (long)value
                : SqlValueText.ParseTimestamp(Format(value, source)).Local,
            SqlCalendar.Day
        );

    private static long ParseUtc(string text)
    {
        var (local, offset) = SqlValueText.ParseTimestamp(text);
        return SqlCalendar.InRange(local - offset);
    }

    // DuckDB ignores the offset for a TIMESTAMP column and applies it for a TIMESTAMPTZ column; a dataset's column may have been either.
    private static long ParseWithoutOffset(string text) =>
        SqlValueText.ParseTimestamp(text) is (var local, 0)
            ? local
            : throw new SqlExpressionException(
                $"{SqlExpressionException.Show(text)} has a UTC offset, but date columns have no time zone; write the time in UTC, or cast it to TIMESTAMPTZ"
            );

    private static string Format(object value, TypedSql source) =>
        (source.Type, value) switch
        {
            (SqlType.Boolean, long flag) => flag == 0 ? "false" : "true",
            (SqlType.Timestamp, long time) => SqlValueText.FormatTimestamp(time),
            (SqlType.Date or SqlType.DateOrTimestamp, long time) => DatasetDates.Format(time),
            (SqlType.Decimal, double number) => number.ToString(
                Invariant($"F{source.Scale}"),
                CultureInfo.InvariantCulture
            ),
            (_, double number) => SqlValueText.Format(number),
            (_, long integer) => integer.ToString(CultureInfo.InvariantCulture),
            _ => (string)value,
        };
}
