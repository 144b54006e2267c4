using OrleansMl.Core.Documents.Expressions;

namespace OrleansMl.Core.Serving.Pipelines.Conditions;

/// <summary>Type-checks a condition and compiles it for evaluation over rows.</summary>
/// <param name="resolve">Resolves a name, given its zero-based position in the text.</param>
internal sealed class ConditionBuilder(Func<string, int, ConditionOperand> resolve)
{
    /// <exception cref="ExpressionException">The condition has a syntax or type error.</exception>
    public ConditionNode Build(string text) =>
        Build(
            ExpressionParser.Parse(text, Condition.Language),
            ConditionKind.Boolean,
            "a condition"
        );

    private ConditionNode Build(Expression part, ConditionKind kind, string expected)
    {
        var node = Build(part);
        return node.Kind == kind
            ? node
            : throw new ExpressionException(part.At, $"expected {expected}, got {Describe(node)}.");
    }

    private ConditionNode Build(Expression part)
    {
        switch (part.Kind)
        {
            case ExpressionKind.Number:
                return ConditionNodes.Number(part.Number);
            case ExpressionKind.Text:
                return ConditionNodes.Text(part.Text);
            case ExpressionKind.Flag:
                return ConditionNodes.Boolean(part.Text == "true");
            case ExpressionKind.Name:
                return Named(part);
            case ExpressionKind.Call:
                return Call(part);
            case ExpressionKind.Negation:
                return ConditionNodes.Arithmetic(
                    ConditionNodes.Number(0),
                    '-',
                    Build(part.Parts[0], ConditionKind.Number, "a number after '-'")
                );
            case ExpressionKind.Arithmetic:
                return ConditionNodes.Arithmetic(
                    Build(part.Parts[0], ConditionKind.Number, $"a number before '{part.Text}'"),
                    part.Text[0],
                    Build(part.Parts[1], ConditionKind.Number, $"a number after '{part.Text}'")
                );
            case ExpressionKind.Comparison:
                return Compare(part);
            case ExpressionKind.Not:
                var negated = Build(
                    part.Parts[0],
                    ConditionKind.Boolean,
                    "a condition after 'not'"
                );
                return ConditionNodes.Booleans(rows =>
                    Array.ConvertAll(negated.Booleans(rows), b => !b)
                );
            default:
                return Join(part);
        }
    }

    private ConditionNode Join(Expression part)
    {
        Func<bool, bool, bool> join =
            part.Kind is ExpressionKind.And ? static (a, b) => a && b : static (a, b) => a || b;
        var left = Build(part.Parts[0], ConditionKind.Boolean, $"a condition before '{part.Text}'");
        var right = Build(part.Parts[1], ConditionKind.Boolean, $"a condition after '{part.Text}'");
        return ConditionNodes.Booleans(rows =>
            [.. left.Booleans(rows).Zip(right.Booleans(rows), join)]
        );
    }

    private ConditionNode Compare(Expression part)
    {
        var left = Build(part.Parts[0]);
        var right = Build(part.Parts[1]);
        return ConditionNodes.Compare(left, part.Text, right)
            ?? throw new ExpressionException(
                part.At,
                $"{Describe(left)} can't be compared with {Describe(right)} using '{part.Text}'{(left.Kind is ConditionKind.Vector || right.Kind is ConditionKind.Vector ? "; reduce the vector to one number first, for example with max(...)" : "")}."
            );
    }

    private ConditionNode Call(Expression part)
    {
        var argument = Build(part.Parts[0]);
        if (argument.Kind is not (ConditionKind.Number or ConditionKind.Vector))
            throw new ExpressionException(
                part.At,
                $"{part.Text}(...) takes numbers, got {Describe(argument)}."
            );
        if (part.Text != "at")
            return part.Parts.Count == 1
                ? ConditionNodes.Call(part.Text, argument, 0)
                : throw new ExpressionException(
                    part.At,
                    $"{part.Text}(...) takes exactly one argument."
                );
        return
            part.Parts is [_, { Kind: ExpressionKind.Number, Number: var index }]
            && index == Math.Floor(index)
            && index <= int.MaxValue
            ? ConditionNodes.Call(part.Text, argument, (int)index)
            : throw new ExpressionException(
                part.At,
                "The function at(...) takes two arguments: a value and a column index. The index must be an integer, starting at 0."
            );
    }

    private ConditionNode Named(Expression name)
    {
        var operand = resolve(name.Text, name.At);
        return ConditionNodes.Value(operand)
            ?? throw new ExpressionException(
                name.At,
                $"'{name.Text}' has the type {operand.Type}, which a condition cannot use. In each row, the value must be one or more numbers, one boolean or one string."
            );
    }

    private static string Describe(ConditionNode node) =>
        node.Kind switch
        {
            ConditionKind.Number => "a number",
            ConditionKind.Vector => "a vector",
            ConditionKind.Boolean => "a condition",
            _ => "a string",
        };
}
