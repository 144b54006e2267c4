namespace OrleansMl.Core.Training.Architectures;

/// <summary>The tag of a multi-label column that a binary head predicts.</summary>
/// <param name="Output">The name of the configured output, shared by all the column's tags.</param>
public sealed record TagPlan(string Output, char Separator, string Value)
{
    public bool IsIn(string text) => TagTexts.Has(text, Separator, Value);
}
