using OrleansMl.Core.Security;

namespace OrleansMl.Services.Flows;

/// <summary>A flow step kind that is not a task kind. Task kinds are available as steps automatically.</summary>
public abstract class StepKind
{
    /// <summary>The name used in flow documents.</summary>
    public abstract string Name { get; }

    /// <summary>The top-level fields of its result; empty if they are not known before a run.</summary>
    public virtual IReadOnlyList<string> ResultFields => [];

    public virtual StepData Data => StepData.None;

    /// <summary>Validates a document before the run.</summary>
    /// <exception cref="Contracts.InvalidInputException">The document is invalid.</exception>
    public abstract void Check(string document);

    /// <summary>Lists the resources that a step's document uses.</summary>
    /// <exception cref="Contracts.InvalidInputException">The document is invalid.</exception>
    public abstract IEnumerable<ResourceUse> GetUses(string document);

    /// <summary>Runs the step. Repeating the call after a silo failure resumes the execution identified by <see cref="StepCall.Id"/>.</summary>
    /// <exception cref="Contracts.InvalidInputException">The step cannot run with this document.</exception>
    public abstract Task<StepResult> RunAsync(StepCall call, CancellationToken stop);

    /// <summary>Returns the execution ID that <see cref="StepResult.By"/> will report for this call, or null if there is nothing to inspect.</summary>
    public virtual string? GetExecutionId(string id) => null;

    /// <summary>Cancels a call's execution, if it has started.</summary>
    public abstract Task CancelAsync(string id);
}
