using System.Globalization;
using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>A type-checked expression. Each operand is written once, so a translation grows linearly with its source.</summary>
/// <param name="Write">Writes it in SQLite's dialect.</param>
internal sealed record TypedSql(SqlType Type, Func<SqliteWriter, string> Write)
{
    public static TypedSql Null { get; } = Constant(SqlType.Null, null);

    /// <summary>A decimal's digits after the point.</summary>
    public int Scale { get; init; }

    public SqlTraits Traits { get; init; }

    public bool IsConstant { get; private init; }

    /// <summary>A constant's value.</summary>
    public object? Value { get; private init; }

    public bool IsTemporal => Type is SqlType.Date or SqlType.DateOrTimestamp or SqlType.Timestamp;

    public bool IsNumeric =>
        Type is SqlType.Boolean or SqlType.Integer or SqlType.Decimal or SqlType.Double;

    /// <summary>The type as messages name it.</summary>
    public string TypeName => NameOf(Type);

    public static string NameOf(SqlType type) =>
        type switch
        {
            SqlType.DateOrTimestamp => "TIMESTAMP",
            SqlType.Months => "INTERVAL of months",
            SqlType.Any => "the result of a SQLite function",
            _ => type.ToString().ToUpperInvariant(),
        };

    public static TypedSql Constant(SqlType type, object? value) =>
        new(type, writer => WriteConstant(value, writer)) { IsConstant = true, Value = value };

    /// <summary>An operation that SQLite computes as DuckDB does.</summary>
    public static TypedSql Native(
        SqlType type,
        Func<string[], string> format,
        params IReadOnlyList<TypedSql> operands
    ) => new(type, writer => $"({format([.. operands.Select(operand => operand.Write(writer))])})");

    /// <summary>A call of a SQLite function.</summary>
    public static TypedSql Native(
        SqlType type,
        string function,
        params IReadOnlyList<TypedSql> arguments
    ) => Native(type, sql => $"\"{function}\"({string.Join(", ", sql)})", arguments);

    /// <summary>An operation computed in .NET. Constants are computed now, so an invalid literal is rejected before any row is read.</summary>
    public static TypedSql Call(
        SqlType type,
        IReadOnlyList<TypedSql> arguments,
        Func<object?[], object?> body,
        bool acceptsNull = false
    )
    {
        var callback = new SqlCallback(arguments.Count, body, acceptsNull);
        if (arguments.All(argument => argument.IsConstant))
            return Constant(type, callback.Invoke([.. arguments.Select(each => each.Value)]));

        return new TypedSql(type, writer =>
            $"{writer.NameOf(callback)}({string.Join(", ", arguments.Select(each => each.Write(writer)))})"
        );
    }

    public static TypedSql Call<T>(
        SqlType type,
        TypedSql left,
        TypedSql right,
        Func<T, T, object?> body
    ) => Call(type, [left, right], values => body((T)values[0]!, (T)values[1]!));

    public TypedSql Map<T>(SqlType type, Func<T, object?> body) =>
        Call(type, [this], values => body((T)values[0]!));

    public bool Has(SqlTraits traits) => (Traits & traits) != SqlTraits.None;

    private static string WriteConstant(object? value, SqliteWriter writer) =>
        value switch
        {
            null => "NULL",
            long integer => $"({integer.ToString(CultureInfo.InvariantCulture)})",
            // A longer constant was computed, and each enclosing operation would copy it.
            string { Length: <= SqlParser.MaxLength } text =>
                $"'{text.Replace("'", "''", StringComparison.Ordinal)}'",
            // SQLite has no literal for NaN, and does not promise to parse a double to the nearest value.
            _ => $"{writer.NameOf(new SqlCallback(0, _ => value, AcceptsNull: true))}()",
        };
}
