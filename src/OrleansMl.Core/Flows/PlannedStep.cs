namespace OrleansMl.Core.Flows;

/// <summary>A step with its dependencies.</summary>
/// <param name="Needs">The steps that must finish first.</param>
/// <param name="Condition">The condition for running, or null if there is none.</param>
public sealed record PlannedStep(
    string Name,
    StepDocument Document,
    IReadOnlyList<string> Needs,
    StepCondition? Condition
)
{
    /// <summary>The values that the step refers to, such as <c>train.version</c>.</summary>
    public IEnumerable<string> References =>
        (Document.With?.Names ?? [])
            .Union(Document.ForEach?.Names ?? [])
            .Union(Condition?.Names ?? []);
}
