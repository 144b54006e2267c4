using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Flows;

/// <summary>One step of a flow.</summary>
public sealed record StepDocument
{
    /// <summary>The kind of step.</summary>
    [Key("The step's type: either a built-in step type or any task type that users can submit.")]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public required string Do { get; init; }

    /// <summary>Its document.</summary>
    [Key(
        "The step's arguments. Each type of step takes different ones. To use a result of an earlier step, write ${step.value}.",
        Unset = "none"
    )]
    [Form(typeof(StepInputRule), "a mapping of the step's arguments")]
    public StepInput? With { get; init; }

    /// <summary>Steps that have to end first, beside those whose results it names.</summary>
    [Key(
        "Steps that must finish before this one starts. If this step uses another step's result, it waits for that step automatically.",
        Unset = "none"
    )]
    [Text("a step's name", 60)]
    [Count(1, FlowPlan.MostSteps)]
    public IReadOnlyList<string> After { get; init; } = [];

    /// <summary>Whether it is done.</summary>
    [Key(
        "Run the step only if this condition holds, for example train.accuracy > 0.8 and not check.is_blocked.",
        Unset = "no condition"
    )]
    [Text("a condition", 2_000)]
    public string? If { get; init; }

    /// <summary>What it is done for, one by one.</summary>
    [Key(
        "A list of items, given as a literal list or as ${step.value}. The step runs once for each item, and ${item} holds the current item.",
        Unset = "the step runs once"
    )]
    [Form(typeof(StepInputRule), "a list, or ${step.value}")]
    public StepInput? ForEach { get; init; }

    /// <summary>What the steps before it came to.</summary>
    [Key(
        "When to run the step. With 'succeeded', it runs if all preceding steps succeeded. With 'failed', it runs if any of them did not succeed. With 'ended', it runs in both cases."
    )]
    [Words("succeeded", "failed", "ended")]
    public StepCase When { get; init; }

    /// <summary>How often it is tried again.</summary>
    [Key("Number of retries after a failure.")]
    [Range(0, 100)]
    public int Retries { get; init; }

    /// <summary>Whether an earlier result may be reused.</summary>
    [Key(
        "Reuse the result of an earlier step with the same arguments and inputs. Set it to false for code that reads data from outside the cluster or has side effects."
    )]
    public bool Cache { get; init; } = true;

    /// <summary>The timeout for each attempt.</summary>
    [Key("Timeout for each attempt.", Alias = "within", Unset = "no timeout")]
    [Form(typeof(DurationRule))]
    public TimeSpan? Timeout { get; init; }
}
