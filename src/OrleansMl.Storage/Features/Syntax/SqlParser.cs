using static System.FormattableString;

namespace OrleansMl.Storage.Features.Syntax;

/// <summary>Parses a scalar SQL expression with DuckDB's operator precedence.</summary>
internal sealed class SqlParser
{
    public const int MaxLength = 10_000;

    private static readonly SqlNode Null = new(SqlNodeKind.Keyword, "null");

    private readonly List<SqlToken> _tokens;
    private int _position;
    private int _depth;

    private SqlParser(string sql) => _tokens = SqlLexer.Read(sql);

    private enum Precedence
    {
        None,
        Or,
        And,
        Not,
        Is,
        Equality,
        Order,
        Match,
        Other,
        Sum,
        Product,
        Power,
        Collate,
        Sign,
        Cast,
    }

    private SqlToken Current => _tokens[_position];

    private SqlToken Following => _tokens[Math.Min(_position + 1, _tokens.Count - 1)];

    public static SqlNode Parse(string sql)
    {
        if (sql.Length > MaxLength)
            throw new SqlExpressionException(
                Invariant($"expected at most {MaxLength:N0} characters, got {sql.Length:N0}")
            );

        var parser = new SqlParser(sql);
        var root = parser.ParseExpression();
        if (parser.Current.Kind is not SqlTokenKind.End)
            throw parser.Unexpected(
                "an operator or the end (a column name with spaces needs double quotes)"
            );
        return root;
    }

    private static SqlNode Operator(string name, params IReadOnlyList<SqlNode> operands) =>
        new(SqlNodeKind.Operator, name, operands);

    private static Precedence PrecedenceOf(string keyword) =>
        keyword switch
        {
            "or" => Precedence.Or,
            "and" => Precedence.And,
            "is" or "isnull" or "notnull" => Precedence.Is,
            "=" or "==" or "!=" or "<>" => Precedence.Equality,
            "<" or "<=" or ">" or ">=" => Precedence.Order,
            "not" or "between" or "in" or "like" or "ilike" or "glob" => Precedence.Match,
            "||" or "&" or "|" or "<<" or ">>" or "->" or "->>" => Precedence.Other,
            "+" or "-" => Precedence.Sum,
            "*" or "/" or "//" or "%" => Precedence.Product,
            "^" or "**" => Precedence.Power,
            "collate" => Precedence.Collate,
            "::" => Precedence.Cast,
            _ => Precedence.None,
        };

    /// <summary>Parses operators that bind tighter than <paramref name="above"/>.</summary>
    private SqlNode ParseExpression(Precedence above = Precedence.None)
    {
        SqlNode.RequireDepth(++_depth);
        var left = ParseOperand();
        while (PrecedenceOf(Current.Keyword) > above)
            left = ParseOperator(left);

        _depth--;
        return left;
    }

    private SqlNode ParseOperator(SqlNode left)
    {
        var name = Take().Keyword;
        return name switch
        {
            "::" => ParseType(SqlNodeKind.Cast, left),
            "is" => ParseIs(left),
            "isnull" => Operator("is", left, Null),
            "notnull" => Operator("not", Operator("is", left, Null)),
            "not" => Operator("not", ParseNegated(left)),
            "between" => ParseBetween(left),
            "in" => Operator("in", [left, .. ParseArguments()]),
            "like" or "ilike" => ParseLike(name, left),
            "collate" => ParseCollation(left),
            _ => Operator(name, left, ParseExpression(PrecedenceOf(name))),
        };
    }

    private SqlNode ParseNegated(SqlNode left)
    {
        if (Accept("null"))
            return Operator("is", left, Null);
        if (Current.Keyword is not ("between" or "in" or "like" or "ilike" or "glob"))
            throw Unexpected("BETWEEN, IN or LIKE after NOT");
        return ParseOperator(left);
    }

    private SqlNode ParseIs(SqlNode left)
    {
        var isNegated = Accept("not");
        SqlNode test;
        if (Accept("distinct"))
        {
            Expect("from");
            isNegated = !isNegated;
            test = Operator("is", left, ParseExpression(Precedence.Is));
        }
        else if (Accept("null"))
            test = Operator("is", left, Null);
        else if (Current.Keyword is "true" or "false")
            test = Operator($"is {Take().Keyword}", left);
        else
            test = Operator("is", left, ParseExpression(Precedence.Is));

        return isNegated ? Operator("not", test) : test;
    }

    private SqlNode ParseBetween(SqlNode left)
    {
        var low = ParseExpression(Precedence.Match);
        Expect("and");
        return Operator("between", left, low, ParseExpression(Precedence.Match));
    }

    private SqlNode ParseLike(string name, SqlNode left)
    {
        var pattern = ParseExpression(Precedence.Match);
        return Accept("escape")
            ? Operator(name, left, pattern, ParseExpression(Precedence.Match))
            : Operator(name, left, pattern);
    }

    private SqlNode ParseCollation(SqlNode left)
    {
        if (Accept("binary"))
            return left;

        Expect("nocase");
        return Operator("nocase", left);
    }

    private SqlNode ParseOperand()
    {
        if (Current.Kind is SqlTokenKind.End)
            throw Unexpected("a value");
        if (Current.Kind is SqlTokenKind.Symbol && Current.Text is not ("(" or "-" or "+" or "~"))
            throw Unexpected("a value");

        var token = Take();
        return token.Kind switch
        {
            SqlTokenKind.String => new SqlNode(SqlNodeKind.String, token.Text),
            SqlTokenKind.Number => new SqlNode(SqlNodeKind.Number, token.Text),
            SqlTokenKind.QuotedName => new SqlNode(SqlNodeKind.Column, token.Text),
            _ => ParseAfter(token),
        };
    }

    // Words such as date, interval and end are also common column names, so the following token decides.
    private SqlNode ParseAfter(SqlToken token) =>
        token.Keyword switch
        {
            "(" => Closed(ParseExpression()),
            "-" or "+" => Operator(token.Text, ParseExpression(Precedence.Sign)),
            "~" => Operator("~", ParseExpression(Precedence.Other)),
            "not" => Operator("not", ParseExpression(Precedence.Not)),
            "null" or "true" or "false" => new SqlNode(SqlNodeKind.Keyword, token.Keyword),
            "case" => ParseCase(),
            "select" or "exists" => throw new SqlExpressionException(
                "subqueries are not supported; an expression sees only its own row"
            ),
            "interval"
                when Current.Kind is SqlTokenKind.String or SqlTokenKind.Number
                    || Current.Keyword is "(" => ParseInterval(),
            _ when Current.Kind is SqlTokenKind.String => new SqlNode(
                SqlNodeKind.Cast,
                token.Keyword,
                ParseOperand()
            ),
            _ when Current.Keyword is "(" => ParseCall(token.Keyword),
            _ => new SqlNode(SqlNodeKind.Column, token.Text),
        };

    private SqlNode ParseInterval()
    {
        var amount = ParseOperand();
        if (Current.Kind is SqlTokenKind.Word && IsIntervalUnit(Current.Keyword))
            return new SqlNode(SqlNodeKind.Interval, Take().Keyword, amount);

        return amount.Kind is SqlNodeKind.String
            ? new SqlNode(SqlNodeKind.Cast, "interval", amount)
            : throw Unexpected("a unit such as DAY or HOUR");

        static bool IsIntervalUnit(string word) =>
            word.TrimEnd('s')
                is "year"
                    or "quarter"
                    or "month"
                    or "week"
                    or "day"
                    or "hour"
                    or "minute"
                    or "second"
                    or "millisecond"
                    or "microsecond";
    }

    private SqlNode ParseCase()
    {
        List<SqlNode> operands = [];
        var kind = Current.Keyword is "when" ? SqlNodeKind.SearchedCase : SqlNodeKind.SimpleCase;
        if (kind is SqlNodeKind.SimpleCase)
            operands.Add(ParseExpression());

        Expect("when");
        do
        {
            operands.Add(ParseExpression());
            Expect("then");
            operands.Add(ParseExpression());
        } while (Accept("when"));

        operands.Add(Accept("else") ? ParseExpression() : Null);
        Expect("end");
        return new SqlNode(kind, "case", operands);
    }

    private SqlNode ParseCall(string name)
    {
        if (name is "cast" or "try_cast")
        {
            Expect("(");
            var value = ParseExpression();
            Expect("as");
            return Closed(
                ParseType(name is "cast" ? SqlNodeKind.Cast : SqlNodeKind.TryCast, value)
            );
        }

        if (name is "extract")
        {
            Expect("(");
            if (Current.Kind is not (SqlTokenKind.Word or SqlTokenKind.String))
                throw Unexpected("a date part such as YEAR");
            var part = new SqlNode(SqlNodeKind.String, Take().Text);
            Expect("from");
            return Closed(new SqlNode(SqlNodeKind.Function, "date_part", part, ParseExpression()));
        }

        if (Following.Keyword is "*" or "distinct")
            throw AcrossRows(name);

        var arguments = ParseArguments();
        return Current.Keyword is "over" or "filter"
            ? throw AcrossRows(name)
            : new SqlNode(SqlNodeKind.Function, name, arguments);

        static SqlExpressionException AcrossRows(string name) =>
            new(
                $"{name}() reads several rows when used as an aggregate or window function, but an expression sees only its own row"
            );
    }

    private SqlNode ParseType(SqlNodeKind kind, SqlNode value)
    {
        if (Current.Kind is not SqlTokenKind.Word)
            throw Unexpected("a type name");

        var name = Take().Keyword;
        if (name is "double")
            Accept("precision");
        return new SqlNode(kind, name, [value, .. Current.Keyword is "(" ? ParseArguments() : []]);
    }

    private List<SqlNode> ParseArguments()
    {
        Expect("(");
        List<SqlNode> arguments = [];
        if (Accept(")"))
            return arguments;

        do arguments.Add(ParseExpression());
        while (Accept(","));
        Expect(")");
        return arguments;
    }

    private SqlNode Closed(SqlNode node)
    {
        Expect(")");
        return node;
    }

    private SqlToken Take() => _tokens[_position++];

    private bool Accept(string keyword)
    {
        if (Current.Keyword != keyword)
            return false;

        _position++;
        return true;
    }

    private void Expect(string keyword)
    {
        if (!Accept(keyword))
            throw Unexpected($"'{keyword.ToUpperInvariant()}'");
    }

    private SqlExpressionException Unexpected(string expected) =>
        new(
            Current.Kind is SqlTokenKind.End
                ? $"expected {expected}, got the end of the expression"
                : Invariant(
                    $"expected {expected}, got {SqlExpressionException.Show(Current.Text)} at character {Current.Position + 1}"
                )
        );
}
