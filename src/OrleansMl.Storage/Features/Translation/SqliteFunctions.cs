using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Passes the functions that are not translated on to SQLite, which rejects those that it does not know.</summary>
internal static class SqliteFunctions
{
    public static TypedSql Translate(string name, IReadOnlyList<TypedSql> arguments)
    {
        if (name is "now" or "today" or "random" or "uuid" or "get_current_timestamp")
            throw NotDeterministic($"{name}()");
        if (
            name
            is "sum"
                or "avg"
                or "mean"
                or "count"
                or "total"
                or "min"
                or "max"
                or "median"
                or "group_concat"
        )
            throw new SqlExpressionException(
                $"{name}() aggregates several rows, but an expression can read only one row. To aggregate in a feature view, set the feature's 'aggregation' key"
            );
        if (
            name is "format"
            && arguments is [{ Value: string format }, ..]
            && format.Contains('{', StringComparison.Ordinal)
        )
            throw new SqlExpressionException(
                "format() supports printf-style placeholders such as %d, but not {} placeholders"
            );
        if (name is "date" or "datetime" or "time" or "julianday" or "unixepoch" or "timediff")
            return DateFunction(name, arguments);

        var type = name switch
        {
            "printf" or "format" or "hex" or "char" or "quote" or "typeof" or "json_type" or "->" =>
                SqlType.Text,
            "unicode" or "octet_length" or "json_array_length" or "json_valid" => SqlType.Integer,
            _ => SqlType.Any,
        };
        return Call(type, name, arguments) with
        {
            Traits = type is SqlType.Text ? SqlTraits.NumericText : SqlTraits.None,
        };
    }

    /// <summary>Whether a strftime specifier is missing in DuckDB, or means something else there.</summary>
    public static bool IsOwnSpecifier(string specifier) =>
        specifier is "e" or "f" or "F" or "g" or "J" or "k" or "l" or "P" or "R" or "s";

    public static TypedSql Strftime(
        IReadOnlyList<TypedSql> arguments,
        IEnumerable<string> specifiers
    )
    {
        // SQLite would return NULL for every row.
        var unknown = specifiers.FirstOrDefault(specifier =>
            !IsOwnSpecifier(specifier)
            && (
                specifier.Length != 1
                || !"dGHIjmMpSTuUVwWY%".Contains(specifier, StringComparison.Ordinal)
            )
        );
        if (unknown is not null)
            throw new SqlExpressionException(
                $"to use the format specifier '%{unknown}', swap the arguments: strftime(timestamp, format). The form strftime(format, timestamp) does not support that specifier"
            );

        return Call(
            SqlType.Text,
            "strftime",
            [arguments[0], .. RequireFixedTime("strftime", [.. arguments.Skip(1)])]
        );
    }

    public static SqlExpressionException NotDeterministic(string what) =>
        new(
            $"{what} is non-deterministic, so training and serving would get different values; use a column of the row or a literal"
        );

    private static TypedSql DateFunction(string name, IReadOnlyList<TypedSql> arguments)
    {
        arguments = RequireFixedTime(name, arguments);
        var hasFraction = arguments.Any(argument =>
            argument.Value is string modifier
            && modifier.StartsWith("subsec", StringComparison.OrdinalIgnoreCase)
        );
        return name switch
        {
            "date" => Casts.To(Call(SqlType.Text, name, arguments), SqlType.Date),
            "datetime" => Casts.To(Call(SqlType.Text, name, arguments), SqlType.Timestamp),
            "time" or "timediff" => Call(SqlType.Text, name, arguments),
            "unixepoch" when !hasFraction => Call(SqlType.Integer, name, arguments),
            _ => Casts.To(Call(SqlType.Any, name, arguments), SqlType.Double),
        };
    }

    /// <summary>Rejects arguments that stand for the current time or time zone: literals at once, and other strings row by row.</summary>
    private static List<TypedSql> RequireFixedTime(string name, IReadOnlyList<TypedSql> arguments)
    {
        if (arguments.Count == 0)
            throw NotDeterministic($"{name}() without a time");

        foreach (var argument in arguments)
            RequireFixed(argument.Value);

        return
        [
            .. arguments.Select(argument =>
                argument is { Value: null, Type: SqlType.Text or SqlType.Any }
                    ? argument.Map<object>(argument.Type, RequireFixed)
                    : argument
            ),
        ];
    }

    private static object? RequireFixed(object? value) =>
        value is string text && text.ToLowerInvariant() is "now" or "localtime" or "utc"
            ? throw NotDeterministic($"'{text}'")
            : value;

    private static TypedSql Call(SqlType type, string name, IReadOnlyList<TypedSql> arguments) =>
        TypedSql.Native(type, name, [.. arguments.Select(Plain)]);

    /// <summary>SQLite's functions take dates as text.</summary>
    private static TypedSql Plain(TypedSql value)
    {
        if (value.IsTemporal)
            return Casts.To(value, SqlType.Text);
        return value.Type is SqlType.Interval or SqlType.Months
            ? Casts.To(value, SqlType.Double)
            : value;
    }
}
