using OrleansMl.Core.Documents.Expressions;

namespace OrleansMl.Core.Serving.Pipelines.Conditions;

/// <summary>A parsed condition on rows.</summary>
internal sealed record Condition(ConditionNode Root)
{
    /// <summary>The expression language of conditions.</summary>
    public static ExpressionLanguage Language { get; } =
        new("condition", "a value or a number", ConditionFunctions.Names, HasTypes: true);

    /// <summary>Returns the names that a condition references, without type checking.</summary>
    /// <exception cref="ExpressionException">The condition cannot be parsed.</exception>
    public static IReadOnlyList<string> Names(string text) =>
        [.. ExpressionParser.Parse(text, Language).Names.Select(name => name.Text)];

    public bool[] Evaluate(ConditionRows rows) => Root.Booleans(rows);
}
