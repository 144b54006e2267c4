namespace OrleansMl.Core.Flows;

/// <summary>A step with what has to end before it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Document">What the document says of it.</param>
/// <param name="Needs">Steps that end first.</param>
/// <param name="Condition">What must hold; null: nothing.</param>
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
