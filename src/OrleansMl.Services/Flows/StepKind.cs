using OrleansMl.Core.Security;

namespace OrleansMl.Services.Flows;

/// <summary>What a step of a flow can do beside the kinds of work, each of which is a step, too.</summary>
public abstract class StepKind
{
    /// <summary>Its name in documents.</summary>
    public abstract string Name { get; }

    /// <summary>The top-level fields of its result; empty if they are not known before a run.</summary>
    public virtual IReadOnlyList<string> ResultFields => [];

    /// <summary>Checks a document before it is needed.</summary>
    /// <exception cref="Contracts.InvalidInputException">It is wrong.</exception>
    public abstract void Check(string document);

    /// <summary>Lists the resources that a step's document uses.</summary>
    /// <exception cref="Contracts.InvalidInputException">The document is invalid.</exception>
    public abstract IEnumerable<ResourceUse> GetUses(string document);

    /// <summary>Does it. The same call again, after a silo's death, goes on with the same: <see cref="StepCall.Id"/> names it.</summary>
    /// <exception cref="Contracts.InvalidInputException">It can't be done with this document.</exception>
    public abstract Task<StepResult> RunAsync(StepCall call, CancellationToken stop);

    /// <summary>What does a call of this id, as <see cref="StepResult.By"/> says it at the end; null: nothing that can be looked at.</summary>
    public virtual string? GetExecutionId(string id) => null;

    /// <summary>Stops what a call has begun; nothing happens where it has begun nothing.</summary>
    public abstract Task CancelAsync(string id);
}
