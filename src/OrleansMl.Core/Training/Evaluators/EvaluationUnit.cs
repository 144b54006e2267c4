namespace OrleansMl.Core.Training.Evaluators;

/// <summary>What confidence intervals and significance tests treat as independent.</summary>
public enum EvaluationUnit
{
    Row = 0,
    Query = 1,
    Series = 2,
}
