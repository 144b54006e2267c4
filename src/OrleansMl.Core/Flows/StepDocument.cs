using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Flows;

/// <summary>One step of a flow.</summary>
public sealed record StepDocument
{
    /// <summary>The kind of step.</summary>
    [Key("What is done: a kind of step, or of work that people may submit.")]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public required string Do { get; init; }

    /// <summary>Its document.</summary>
    [Key(
        "What it is done with, in the kind's own keys; ${step.value} stands for a result of an earlier step.",
        Unset = "nothing"
    )]
    [Form(typeof(StepInputRule), "a mapping of the kind's own keys")]
    public StepInput? With { get; init; }

    /// <summary>Steps that have to end first, beside those whose results it names.</summary>
    [Key("Steps that end before, beside those whose results it names.", Unset = "none")]
    [Text("a step's name", 60)]
    [Count(1, FlowPlan.MostSteps)]
    public IReadOnlyList<string> After { get; init; } = [];

    /// <summary>Whether it is done.</summary>
    [Key("Done only if this holds: train.accuracy > 0.8 and not check.is_blocked.", Unset = "done")]
    [Text("a condition", 2_000)]
    public string? If { get; init; }

    /// <summary>What it is done for, one by one.</summary>
    [Key(
        "Done for each item of a list, which is ${item} then; a list, or ${step.value}.",
        Unset = "done once"
    )]
    [Form(typeof(StepInputRule), "a list, or ${step.value}")]
    public StepInput? ForEach { get; init; }

    /// <summary>What the steps before it came to.</summary>
    [Key("Done where the steps before it succeeded, where one of them did not, or in any case.")]
    [Words("succeeded", "failed", "ended")]
    public StepCase When { get; init; }

    /// <summary>How often it is tried again.</summary>
    [Key("How often it is tried again after it failed.")]
    [Range(0, 100)]
    public int Retries { get; init; }

    /// <summary>How long one try may take.</summary>
    [Key("How long a try may take.", Unset = "as long as it takes")]
    [Form(typeof(SpanRule))]
    public TimeSpan? Within { get; init; }
}
