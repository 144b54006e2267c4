using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Work;

namespace OrleansMl.Core.Comparisons;

/// <summary>The document of an <c>evaluate</c> task. A promotion takes no compute slot, because it may wait for a report that needs one.</summary>
public sealed record EvaluateTaskDocument : EvaluateDocument
{
    [Key("The compute slot that runs the models.", Unset = "the serving silos run the models")]
    public ComputeRequest? Compute { get; init; }
}
