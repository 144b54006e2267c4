using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Flows;

/// <summary>One step of a flow.</summary>
public sealed record StepDocument
{
    /// <summary>The kind of step.</summary>
    [Key("The kind of step, or a kind of task that users can submit.")]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public required string Do { get; init; }

    /// <summary>Its document.</summary>
    [Key(
        "The step's arguments, which depend on its kind; ${step.value} refers to a result of an earlier step.",
        Unset = "none"
    )]
    [Form(typeof(StepInputRule), "a mapping of the step's arguments")]
    public StepInput? With { get; init; }

    /// <summary>Steps that have to end first, beside those whose results it names.</summary>
    [Key(
        "Steps that must finish first, in addition to those whose results this step references.",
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
        "Run the step for each item of a list, available as ${item}. Either a literal list or ${step.value}.",
        Unset = "the step runs once"
    )]
    [Form(typeof(StepInputRule), "a list, or ${step.value}")]
    public StepInput? ForEach { get; init; }

    /// <summary>What the steps before it came to.</summary>
    [Key(
        "When the step runs: after all preceding steps succeeded (succeeded), after one of them did not succeed (failed), or in both cases (ended)."
    )]
    [Words("succeeded", "failed", "ended")]
    public StepCase When { get; init; }

    /// <summary>How often it is tried again.</summary>
    [Key("Number of retries after a failure.")]
    [Range(0, 100)]
    public int Retries { get; init; }

    /// <summary>The timeout for each attempt.</summary>
    [Key("Timeout for each attempt.", Alias = "within", Unset = "no timeout")]
    [Form(typeof(DurationRule))]
    public TimeSpan? Timeout { get; init; }
}
