using OrleansMl.Core.Documents.Expressions;

namespace OrleansMl.Core.Serving.Pipelines.Conditions;

/// <summary>A parsed condition on rows.</summary>
internal sealed record Condition(ConditionNode Root)
{
    /// <summary>What conditions may speak of.</summary>
    public static ExpressionLanguage Language { get; } =
        new("condition", "a value or a number", ConditionFunctions.Names, HasTypes: true);

    /// <summary>The names in a condition, without a look at their types.</summary>
    /// <exception cref="ExpressionException">It can't be read.</exception>
    public static IReadOnlyList<string> Names(string text) =>
        [.. ExpressionParser.Parse(text, Language).Names.Select(name => name.Text)];

    public bool[] Judge(ConditionRows rows) => Root.Booleans(rows);
}
