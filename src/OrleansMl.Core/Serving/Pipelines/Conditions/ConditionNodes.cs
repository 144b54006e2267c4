using System.Text;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Pipelines.Conditions;

internal static class ConditionNodes
{
    public static ConditionNode Booleans(Func<ConditionRows, bool[]> booleans) =>
        new(ConditionKind.Boolean) { Booleans = booleans };

    public static ConditionNode Boolean(bool value) => Booleans(rows => Same(rows, value));

    public static ConditionNode Number(double value) =>
        new(ConditionKind.Number) { Numbers = rows => Same(rows, value) };

    public static ConditionNode Text(string value) =>
        new(ConditionKind.Text) { Texts = rows => Same(rows, value) };

    /// <summary>Creates the node for an operand; null if conditions do not support its type.</summary>
    public static ConditionNode? Value(ConditionOperand operand)
    {
        var (slot, type) = operand;
        var single = type.Elements == 1;
        return type.Datatype switch
        {
            "BOOL" when single => Booleans(rows => ConditionRows.Booleans(rows.Value(slot))),
            "BYTES" when single => new ConditionNode(ConditionKind.Text)
            {
                Texts = rows => TensorValues.Texts(rows.Value(slot), rows.Count, Encoding.UTF8),
            },
            "BOOL" or "BYTES" or "BF16" => null,
            _ => new ConditionNode(single ? ConditionKind.Number : ConditionKind.Vector)
            {
                Numbers = rows => TensorValues.Numbers(rows.Value(slot)),
            },
        };
    }

    /// <summary>Creates a comparison node; null if the operator does not apply to the operands.</summary>
    public static ConditionNode? Compare(ConditionNode left, string op, ConditionNode right)
    {
        if (left.Kind != right.Kind)
            return null;
        return left.Kind switch
        {
            ConditionKind.Number when NumberTest(op) is { } test => Booleans(rows =>
                [.. left.Numbers(rows).Zip(right.Numbers(rows), test)]
            ),
            ConditionKind.Text when op is "==" or "!=" => Booleans(rows =>
                [.. left.Texts(rows).Zip(right.Texts(rows), (a, b) => (a == b) == (op == "=="))]
            ),
            ConditionKind.Boolean when op is "==" or "!=" => Booleans(rows =>
                [
                    .. left.Booleans(rows)
                        .Zip(right.Booleans(rows), (a, b) => (a == b) == (op == "==")),
                ]
            ),
            _ => null,
        };
    }

    public static ConditionNode Arithmetic(ConditionNode left, char sign, ConditionNode right)
    {
        Func<double, double, double> apply = sign switch
        {
            '+' => static (a, b) => a + b,
            '-' => static (a, b) => a - b,
            '*' => static (a, b) => a * b,
            _ => static (a, b) => a / b,
        };
        return new ConditionNode(ConditionKind.Number)
        {
            Numbers = rows => [.. left.Numbers(rows).Zip(right.Numbers(rows), apply)],
        };
    }

    public static ConditionNode Call(string name, ConditionNode argument, int index)
    {
        if (ConditionFunctions.OfRow(name) is { } ofRow)
            return new ConditionNode(ConditionKind.Number)
            {
                Numbers = rows =>
                    ConditionFunctions.Reduce(argument.Numbers(rows), rows.Count, ofRow),
            };
        return name switch
        {
            "at" => new ConditionNode(ConditionKind.Number)
            {
                Numbers = rows =>
                    ConditionFunctions.Reduce(
                        argument.Numbers(rows),
                        rows.Count,
                        // An out-of-range column yields NaN, which fails every comparison.
                        row => index < row.Length ? row[index] : double.NaN
                    ),
            },
            "softmax" => new ConditionNode(ConditionKind.Vector)
            {
                Numbers = rows => ConditionFunctions.Softmax(argument.Numbers(rows), rows.Count),
            },
            _ => new ConditionNode(argument.Kind)
            {
                Numbers = rows => Array.ConvertAll(argument.Numbers(rows), Math.Abs),
            },
        };
    }

    private static T[] Same<T>(ConditionRows rows, T value)
    {
        var all = new T[rows.Count];
        Array.Fill(all, value);
        return all;
    }

    // Every comparison with NaN is false, so a row with an unknown value never counts as confident.
    private static Func<double, double, bool>? NumberTest(string op) =>
        op switch
        {
            ">=" => static (a, b) => a >= b,
            "<=" => static (a, b) => a <= b,
            ">" => static (a, b) => a > b,
            "<" => static (a, b) => a < b,
            "==" => static (a, b) => a == b,
            "!=" => static (a, b) => !double.IsNaN(a) && !double.IsNaN(b) && a != b,
            _ => null,
        };
}
