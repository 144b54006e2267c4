namespace OrleansMl.Storage.Features.Syntax;

/// <summary>A node of an expression's syntax tree.</summary>
internal sealed class SqlNode
{
    /// <summary>Bounds the recursion of parsing and translating, and keeps the translation below SQLite's limit of 1,000.</summary>
    public const int MaxDepth = 250;

    public SqlNode(SqlNodeKind kind, string text, params IReadOnlyList<SqlNode> operands)
    {
        Kind = kind;
        Text = text;
        Operands = operands;
        Depth = 1 + operands.Select(operand => operand.Depth).DefaultIfEmpty().Max();
        RequireDepth(Depth);
    }

    public SqlNodeKind Kind { get; }

    public string Text { get; }

    public IReadOnlyList<SqlNode> Operands { get; }

    private int Depth { get; }

    public static void RequireDepth(int depth)
    {
        if (depth > MaxDepth)
            throw new SqlExpressionException(
                $"the expression is nested or chained more than {MaxDepth} levels deep. Split the expression, or replace a long chain of ORs with IN"
            );
    }
}
