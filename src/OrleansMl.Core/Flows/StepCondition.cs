using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Documents.Expressions;

namespace OrleansMl.Core.Flows;

/// <summary>A condition on earlier steps' results, in the language of promotion rules: <c>train.accuracy &gt; 0.8</c>.</summary>
public sealed class StepCondition
{
    private static readonly ExpressionLanguage Language = new(
        "condition",
        "a step's result or a number",
        [],
        HasTypes: true
    );

    private readonly Expression _root;

    private StepCondition(Expression root) => _root = root;

    /// <summary>The names that the condition references.</summary>
    public IReadOnlyList<string> Names => [.. _root.Names.Select(name => name.Text).Distinct()];

    /// <exception cref="FormatException">The condition is invalid. The message includes the column.</exception>
    public static StepCondition Parse(string text) => new(ExpressionParser.Parse(text, Language));

    /// <summary>Evaluates the condition.</summary>
    /// <param name="find">Resolves a name to its value.</param>
    /// <exception cref="InvalidInputException">A value has the wrong type for the condition.</exception>
    public bool Holds(Func<string, JsonElement> find) =>
        Evaluate(_root, find) as bool? ?? throw TypeMismatch(_root, "true or false");

    private static object? Evaluate(Expression part, Func<string, JsonElement> find)
    {
        switch (part.Kind)
        {
            case ExpressionKind.Number:
                return part.Number;
            case ExpressionKind.Text:
                return part.Text;
            case ExpressionKind.Flag:
                return part.Text == "true";
            case ExpressionKind.Name:
                return ValueOf(find(part.Text));
            case ExpressionKind.Not:
                return !Flag(part.Parts[0]);
            case ExpressionKind.And:
                return Flag(part.Parts[0]) && Flag(part.Parts[1]);
            case ExpressionKind.Or:
                return Flag(part.Parts[0]) || Flag(part.Parts[1]);
            case ExpressionKind.Negation:
                return -Number(part.Parts[0]);
            case ExpressionKind.Comparison:
                return Compare(part);
            default:
                var left = Number(part.Parts[0]);
                var right = Number(part.Parts[1]);
                return part.Text switch
                {
                    "+" => left + right,
                    "-" => left - right,
                    "*" => left * right,
                    _ => left / right,
                };
        }

        bool Flag(Expression one) =>
            Evaluate(one, find) as bool? ?? throw TypeMismatch(one, "true or false");

        double Number(Expression one) =>
            Evaluate(one, find) as double? ?? throw TypeMismatch(one, "a number");

        bool Compare(Expression comparison)
        {
            var a = Evaluate(comparison.Parts[0], find);
            var b = Evaluate(comparison.Parts[1], find);
            if (comparison.Text is "==" or "!=")
                return Equals(a, b) == (comparison.Text == "==");
            if (a is not double x || b is not double y)
                throw TypeMismatch(comparison, "numbers on both sides");
            return comparison.Text switch
            {
                ">=" => x >= y,
                "<=" => x <= y,
                ">" => x > y,
                _ => x < y,
            };
        }
    }

    private static object? ValueOf(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Number => value.GetDouble(),
            JsonValueKind.String => value.GetString(),
            JsonValueKind.True => true,
            JsonValueKind.False => false,
            _ => null,
        };

    private static InvalidInputException TypeMismatch(Expression part, string expected) =>
        new($"the condition '{part.Source}': expected {expected}.");
}
