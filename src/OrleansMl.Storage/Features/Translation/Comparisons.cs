using System.Text;
using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Translates comparisons and the expressions that choose between values.</summary>
internal static class Comparisons
{
    public static TypedSql Translate(string name, IReadOnlyList<TypedSql> operands)
    {
        if (name is "is" && operands[1].Type is SqlType.Null)
            return TypedSql.Native(SqlType.Boolean, sql => $"{sql[0]} IS NULL", operands[0]);
        if (name is ">=" or "<" && operands[0].IsTemporal)
            operands = [operands[0], CompleteDate(operands[1])];

        var isEquality = name is "=" or "==" or "!=" or "<>" or "is" or "in";
        return TypedSql.Native(
            SqlType.Boolean,
            sql =>
                name switch
                {
                    "between" => $"{sql[0]} BETWEEN {sql[1]} AND {sql[2]}",
                    "in" => $"{sql[0]} IN ({string.Join(", ", sql.Skip(1))})",
                    _ => $"{sql[0]} {name} {sql[1]}",
                },
            Comparable(operands, $"'{name.ToUpperInvariant()}'", isEquality)
        );
    }

    /// <summary>Translates CASE and iif.</summary>
    /// <param name="subject">The value after CASE; null if the branches have conditions.</param>
    /// <param name="branches">Pairs of test and result, then the ELSE result.</param>
    /// <param name="unify">Converts the results to one type.</param>
    public static TypedSql Case(
        TypedSql? subject,
        IReadOnlyList<TypedSql> branches,
        Func<IReadOnlyList<TypedSql>, TypedSql[]> unify
    )
    {
        var pairs = branches.SkipLast(1).Chunk(2).ToList();
        var results = unify([.. pairs.Select(pair => pair[1]), branches[^1]]);
        TypedSql[] tests = subject is null
            ? [.. pairs.Select(pair => Conversions.ToCondition(pair[0], "WHEN"))]
            : Comparable([.. pairs.Select(pair => pair[0]), subject], "CASE", isEquality: true);

        var choice = TypedSql.Native(
            SqlType.Any,
            sql =>
            {
                var whens = pairs.Select((_, i) => $" WHEN {sql[i]} THEN {sql[tests.Length + i]}");
                return $"CASE {(subject is null ? "" : sql[pairs.Count])}{string.Concat(whens)} ELSE {sql[^1]} END";
            },
            [.. tests, .. results]
        );
        return Conversions.Choice(choice, results);
    }

    public static TypedSql Coalesce(TypedSql[] unified) =>
        Conversions.Choice(
            TypedSql.Native(SqlType.Any, "coalesce", [.. unified, TypedSql.Null]),
            unified
        );

    /// <summary>Translates greatest and least, which skip NULL, and SQLite's max and min, which return it.</summary>
    public static TypedSql Extreme(string name, IReadOnlyList<TypedSql> arguments)
    {
        var values = Comparable(arguments, $"{name}()", isEquality: false);
        if (name is "max" or "min")
            return Conversions.Choice(TypedSql.Native(SqlType.Any, name, values), values);

        if (values[0].Type is SqlType.Any)
            values = [.. values.Select(value => Casts.To(value, SqlType.Double))];
        var order = Comparer<object?>.Create(Compare);
        var extreme = TypedSql.Call(
            SqlType.Any,
            values,
            each => name is "greatest" ? each.Max(order) : each.Min(order),
            acceptsNull: true
        );
        return Conversions.Choice(extreme, values);
    }

    public static TypedSql NullIf(TypedSql value, TypedSql other)
    {
        // The result keeps the first argument's type; SQLite compares integers with doubles by value.
        if (value.IsNumeric && other.IsNumeric)
            return Conversions.Choice(
                TypedSql.Native(SqlType.Any, "nullif", value, other),
                [value]
            );

        var unified = Comparable([value, other], "nullif()", isEquality: false);
        var kept = value.IsTemporal ? value : unified[0];
        return Conversions.Choice(TypedSql.Native(SqlType.Any, "nullif", unified), [kept]);
    }

    private static TypedSql[] Comparable(
        IReadOnlyList<TypedSql> values,
        string user,
        bool isEquality
    )
    {
        var hasNumber = values.Any(value => value.IsNumeric);
        if (!hasNumber && values.Any(value => value.Type is SqlType.Interval or SqlType.Months))
            values = [.. values.Select(FixedLength)];

        var isSum = values.Any(value => value.Has(SqlTraits.IntervalSum));
        if (isSum && !hasNumber && values.All(value => value.Type is not SqlType.Null))
            throw new SqlExpressionException(
                $"a sum of intervals cannot be compared with another value using {user}; convert both values to seconds with epoch()"
            );
        return Conversions.Unify(values, user, parsesText: isEquality);
    }

    // DuckDB compares a month as 30 days.
    private static TypedSql FixedLength(TypedSql value)
    {
        var parsed = value.Has(SqlTraits.StringLiteral) ? Casts.To(value, SqlType.Interval) : value;
        return parsed.Type is SqlType.Months ? Casts.To(parsed, SqlType.Interval) : parsed;
    }

    // Stored expressions compared dates as text, where day >= '2025' and day < '2025-03' were correct.
    private static TypedSql CompleteDate(TypedSql bound) =>
        (bound.Has(SqlTraits.StringLiteral) ? bound.Value : null) switch
        {
            string { Length: 4 } year when year.All(char.IsAsciiDigit) => Translator.Literal(
                $"{year}-01-01"
            ),
            string and [_, _, _, _, '-', _, _] => Translator.Literal($"{bound.Value}-01"),
            _ => bound,
        };

    private static int Compare(object? left, object? right) =>
        (left, right) switch
        {
            (long a, long b) => a.CompareTo(b),
            // NaN is the greatest value in DuckDB and the least in .NET.
            (double a, double b) when double.IsNaN(a) || double.IsNaN(b) => b.CompareTo(a),
            (double a, double b) => a.CompareTo(b),
            _ => CompareCodePoints((string)left!, (string)right!),
        };

    private static int CompareCodePoints(string left, string right) =>
        Encoding.UTF8.GetBytes(left).AsSpan().SequenceCompareTo(Encoding.UTF8.GetBytes(right));
}
