using System.Text;
using System.Text.RegularExpressions;
using static System.FormattableString;

namespace OrleansMl.Storage.Features.Syntax;

/// <summary>Splits an expression into tokens.</summary>
internal static partial class SqlLexer
{
    public static List<SqlToken> Read(string sql)
    {
        if (sql.Contains('\0', StringComparison.Ordinal))
            throw new SqlExpressionException("it contains a NUL character");

        List<SqlToken> tokens = [];
        var position = 0;
        while (position < sql.Length)
        {
            if (char.IsWhiteSpace(sql[position]))
                position++;
            else if (sql[position] is '\'' or '"' or '`' or '[')
                tokens.Add(ReadQuoted(sql, ref position));
            else
                tokens.Add(ReadUnquoted(sql, ref position));
        }

        tokens.Add(new SqlToken(SqlTokenKind.End, "", sql.Length));
        return tokens;
    }

    private static SqlToken ReadUnquoted(string sql, ref int position)
    {
        var match = Unquoted().Match(sql, position);
        if (!match.Success)
            throw new SqlExpressionException(
                Invariant($"unexpected '{sql[position]}' at character {position + 1}")
            );
        if (match.Groups["separator"].Success)
            throw new SqlExpressionException(
                $"expected a single expression without comments, got '{match.Value}'"
            );

        position += match.Length;
        if (match.Groups["number"].Success)
            return new SqlToken(SqlTokenKind.Number, match.Value.Replace("_", ""), match.Index);

        var kind = match.Groups["word"].Success ? SqlTokenKind.Word : SqlTokenKind.Symbol;
        return new SqlToken(kind, match.Value, match.Index);
    }

    private static SqlToken ReadQuoted(string sql, ref int position)
    {
        var start = position++;
        var closing = sql[start] == '[' ? ']' : sql[start];
        var text = new StringBuilder();
        while (position < sql.Length)
        {
            var character = sql[position++];
            if (character == closing)
            {
                var isDoubled = closing != ']' && position < sql.Length && sql[position] == closing;
                if (!isDoubled)
                    return new SqlToken(
                        closing == '\'' ? SqlTokenKind.String : SqlTokenKind.QuotedName,
                        text.ToString(),
                        start
                    );
                position++;
            }
            text.Append(character);
        }

        throw new SqlExpressionException(
            Invariant($"the opening {sql[start]} at character {start + 1} is not closed")
        );
    }

    [GeneratedRegex(
        """
            \G(?: (?<separator> -- | /\* | ; )
                | (?<number> 0[xX][0-9a-fA-F]+ | (?: [0-9]+(?:_[0-9]+)* (?:\.[0-9]*)? | \.[0-9]+ ) (?:[eE][+-]?[0-9]+)? )
                | (?<word> [A-Za-z_\u0080-\uFFFF] [A-Za-z0-9_$\u0080-\uFFFF-[\s]]* )
                | ->> | -> | :: | \|\| | \*\* | // | << | >> | <= | >= | <> | != | == | [-+*/%^&|~<>=(),] )
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: Timeout.Infinite
    )]
    private static partial Regex Unquoted();
}
