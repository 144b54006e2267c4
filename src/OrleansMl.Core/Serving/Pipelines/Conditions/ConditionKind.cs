namespace OrleansMl.Core.Serving.Pipelines.Conditions;

/// <summary>The per-row result type of a condition node.</summary>
internal enum ConditionKind
{
    Number = 1,

    Vector = 2,

    Boolean = 3,

    Text = 4,
}
