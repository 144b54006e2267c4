namespace OrleansMl.Core.Serving.Pipelines.Conditions;

/// <summary>A subexpression of a condition, evaluated for all rows at once.</summary>
internal sealed record ConditionNode(ConditionKind Kind)
{
    /// <summary>Evaluates a number node (one value per row) or a vector node (row-major).</summary>
    public Func<ConditionRows, double[]> Numbers { get; init; } = static _ => [];

    /// <summary>Evaluates a boolean node, one value per row.</summary>
    public Func<ConditionRows, bool[]> Booleans { get; init; } = static _ => [];

    /// <summary>Evaluates a string node, one value per row.</summary>
    public Func<ConditionRows, string[]> Texts { get; init; } = static _ => [];
}
