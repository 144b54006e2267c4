using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Checks an expression against the column types, and translates it so that SQLite computes what DuckDB would.</summary>
internal sealed class Translator(IReadOnlyList<DatasetColumn> columns)
{
    public static TypedSql Literal(string text) =>
        TypedSql.Constant(SqlType.Text, text) with
        {
            Traits = SqlTraits.StringLiteral,
        };

    /// <param name="sql">The expression, or just a column's name.</param>
    /// <param name="isText">Whether the result is stored as text; its alternatives may then mix strings and numbers.</param>
    /// <exception cref="SqlExpressionException">The expression is invalid.</exception>
    public TypedSql Translate(string sql, bool isText) =>
        columns.Any(column => column.Name == sql)
            ? Column(sql)
            : Translate(SqlParser.Parse(sql), isText);

    private static TypedSql Number(string text)
    {
        if (text.StartsWith("0x", StringComparison.OrdinalIgnoreCase))
            return Casts.To(Literal(text), SqlType.Integer);
        if (long.TryParse(text, CultureInfo.InvariantCulture, out var integer))
            return TypedSql.Constant(SqlType.Integer, integer);

        var value = double.Parse(text, CultureInfo.InvariantCulture);
        var point = text.IndexOf('.', StringComparison.Ordinal);
        if (point < 0 || text.Contains('e', StringComparison.OrdinalIgnoreCase))
            return TypedSql.Constant(SqlType.Double, value);

        return TypedSql.Constant(SqlType.Decimal, value) with
        {
            Scale = text.Length - point - 1,
        };
    }

    private static TypedSql Operator(string name, IReadOnlyList<TypedSql> operands) =>
        (name, operands) switch
        {
            ("and" or "or", _) => Logical(sql => $"{sql[0]} {name} {sql[1]}", name, operands),
            ("not", _) => Logical(sql => $"NOT {sql[0]}", name, operands),
            ("is true", _) => Logical(sql => $"{sql[0]} IS 1", name, operands),
            ("is false", _) => Logical(sql => $"{sql[0]} IS 0", name, operands),
            ("-" or "+" or "~", [var operand]) => Arithmetic.Unary(name, operand),
            ("+" or "-" or "*" or "/" or "//" or "%" or "^" or "**", [var left, var right]) =>
                Arithmetic.Binary(name, left, right),
            ("&" or "|" or "<<" or ">>", [var left, var right]) => Arithmetic.Bitwise(
                name,
                left,
                right
            ),
            ("||", [var left, var right]) => TextFunctions.Concatenate(left, right),
            ("like" or "ilike", _) => TextFunctions.Like(name, operands),
            ("glob", [var text, var pattern]) => TextFunctions.Glob(text, pattern),
            ("->" or "->>", _) => SqliteFunctions.Translate(name, operands),
            ("nocase", _) => throw new SqlExpressionException(
                "COLLATE NOCASE is supported only on an operand of a comparison; elsewhere, use lower() to ignore case"
            ),
            _ => Comparisons.Translate(name, operands),
        };

    private static TypedSql Logical(
        Func<string[], string> format,
        string name,
        IReadOnlyList<TypedSql> operands
    ) =>
        TypedSql.Native(
            SqlType.Boolean,
            format,
            [
                .. operands.Select(operand =>
                    Conversions.ToCondition(operand, name.ToUpperInvariant())
                ),
            ]
        );

    private static TypedSql Function(string name, TypedSql[] arguments, bool isText) =>
        (name, arguments) switch
        {
            ("coalesce", [_, ..]) or ("ifnull", [_, _]) => Comparisons.Coalesce(
                Unify(arguments, $"{name}()", isText)
            ),
            ("iif" or "if", [_, _, ..]) => Comparisons.Case(
                null,
                arguments.Length % 2 == 0 ? [.. arguments, TypedSql.Null] : arguments,
                results => Unify(results, $"{name}()", isText)
            ),
            ("nullif", [var value, var other]) => Comparisons.NullIf(value, other),
            ("greatest" or "least", [_, ..]) or ("max" or "min", [_, _, ..]) => Comparisons.Extreme(
                name,
                arguments
            ),
            ("like", [var pattern, var text, ..]) => TextFunctions.Like(
                name,
                [text, pattern, .. arguments.Skip(2)]
            ),
            _ => NumberFunctions.TryTranslate(name, arguments)
                ?? TextFunctions.TryTranslate(name, arguments)
                ?? DateFunctions.TryTranslate(name, arguments)
                ?? SqliteFunctions.Translate(name, arguments),
        };

    private static TypedSql[] Unify(IReadOnlyList<TypedSql> results, string user, bool isText) =>
        isText && results.Any(result => result.Type is SqlType.Text)
            ? [.. results.Select(Results.ToText)]
            : Conversions.Unify(results, user);

    private static bool IsNoCase(SqlNode node) =>
        node is { Kind: SqlNodeKind.Operator, Text: "nocase" };

    private TypedSql Translate(SqlNode node, bool isText)
    {
        var operands = Operands(node);
        return node.Kind switch
        {
            SqlNodeKind.Column => Column(node.Text),
            SqlNodeKind.String => Literal(node.Text),
            SqlNodeKind.Number => Number(node.Text),
            SqlNodeKind.Keyword when node.Text is "null" => TypedSql.Null,
            SqlNodeKind.Keyword => TypedSql.Constant(
                SqlType.Boolean,
                node.Text is "true" ? 1L : 0L
            ),
            SqlNodeKind.Operator => Operator(node.Text, operands),
            SqlNodeKind.Function => Function(node.Text, operands, isText),
            SqlNodeKind.Cast => Casts.Explicit(operands, node.Text, isTry: false),
            SqlNodeKind.TryCast => Casts.Explicit(operands, node.Text, isTry: true),
            SqlNodeKind.Interval => Intervals.Of(operands[0], node.Text),
            SqlNodeKind.SimpleCase => Comparisons.Case(operands[0], operands[1..], UnifyResults),
            _ => Comparisons.Case(null, operands, UnifyResults),
        };

        TypedSql[] UnifyResults(IReadOnlyList<TypedSql> results) => Unify(results, "CASE", isText);
    }

    private TypedSql[] Operands(SqlNode node)
    {
        var ignoresCase =
            node.Kind is SqlNodeKind.Operator
            && node.Text
                is "="
                    or "=="
                    or "!="
                    or "<>"
                    or "<"
                    or "<="
                    or ">"
                    or ">="
                    or "in"
                    or "between"
                    or "is"
            && node.Operands.Any(IsNoCase);

        var operands = new TypedSql[node.Operands.Count];
        for (var i = 0; i < operands.Length; i++)
        {
            var operand = node.Operands[i];
            var value = Translate(
                ignoresCase && IsNoCase(operand) ? operand.Operands[0] : operand,
                isText: false
            );
            operands[i] = ignoresCase ? TextFunctions.Lower(value) : value;
        }
        return operands;
    }

    private TypedSql Column(string name)
    {
        var index = IndexOf(name, StringComparison.Ordinal)
            ?? IndexOf(name, StringComparison.OrdinalIgnoreCase)
            ?? throw Unknown(name);
        var type = columns[index].Kind switch
        {
            ColumnKind.Number => SqlType.Double,
            ColumnKind.Integer => SqlType.Integer,
            ColumnKind.Boolean => SqlType.Boolean,
            ColumnKind.Text or ColumnKind.Vector or ColumnKind.ImageFile => SqlType.Text,
            ColumnKind.Date => SqlType.DateOrTimestamp,
            var other => throw new SqlExpressionException(
                $"the column '{name}' holds {FeatureColumns.Describe(other)}, and SQL cannot read columns of that type"
            ),
        };
        return new TypedSql(type, writer => writer.NameOf(index));
    }

    private int? IndexOf(string name, StringComparison comparison)
    {
        var matches = Enumerable
            .Range(0, columns.Count)
            .Where(i => columns[i].Name.Equals(name, comparison))
            .ToList();
        return matches switch
        {
            [] => null,
            [var only] => only,
            _ => throw new SqlExpressionException(
                $"'{name}' could mean the column '{columns[matches[0]].Name}' or '{columns[matches[1]].Name}'; write it with the exact case"
            ),
        };
    }

    private SqlExpressionException Unknown(string name) =>
        name.ToLowerInvariant() is "current_date" or "current_time" or "current_timestamp"
            ? SqliteFunctions.NotDeterministic(name)
            : new SqlExpressionException(
                $"{FeatureColumns.Missing("the row", columns, name).Message} Double quotes enclose a column name; a string needs single quotes"
            );
}
