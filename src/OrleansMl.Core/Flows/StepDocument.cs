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

    /// <summary>The step's arguments.</summary>
    [Key(
        "The step's arguments. Each type of step takes different ones. To use a result of an earlier step, write ${step.value}.",
        Unset = "none"
    )]
    [Form(typeof(StepInputRule), "a mapping of the step's arguments")]
    public StepInput? With { get; init; }

    /// <summary>Steps that must finish first, in addition to those whose results this step references.</summary>
    [Key(
        "Steps that must finish before this one starts. If this step uses another step's result, it waits for that step automatically.",
        Unset = "none"
    )]
    [Text("a step's name", 60)]
    [Count(1, FlowPlan.MaxSteps)]
    public IReadOnlyList<string> After { get; init; } = [];

    /// <summary>The condition for running the step.</summary>
    [Key(
        "Run the step only if this condition holds, for example train.accuracy > 0.8 and not check.is_blocked.",
        Unset = "no condition"
    )]
    [Text("a condition", 2_000)]
    public string? If { get; init; }

    /// <summary>A list of items; the step runs once for each.</summary>
    [Key(
        "A list of items, given as a literal list or as ${step.value}. The step runs once for each item, and ${item} holds the current item.",
        Unset = "the step runs once"
    )]
    [Form(typeof(StepInputRule), "a list, or ${step.value}")]
    public StepInput? ForEach { get; init; }

    /// <summary>The required outcome of the preceding steps.</summary>
    [Key(
        "When to run the step. With 'succeeded', it runs if all preceding steps succeeded. With 'failed', it runs if any of them did not succeed. With 'ended', it runs in both cases."
    )]
    [Words("succeeded", "failed", "ended")]
    public StepCase When { get; init; }

    /// <summary>The maximum number of retries.</summary>
    [Key("Number of retries after a failure.")]
    [Range(0, 100)]
    public int Retries { get; init; }

    /// <summary>Whether an earlier result may be reused.</summary>
    [Key(
        "Reuse the result of an earlier step with the same arguments and inputs. Set it to true for code only if that reads nothing but its 'datasets' and has no side effects.",
        Unset = "false for scripts, notebooks and searches over them, otherwise true"
    )]
    public bool? Cache { get; init; }

    /// <summary>The timeout for each attempt.</summary>
    [Key("Timeout for each attempt.", Unset = "no timeout")]
    [Form(typeof(DurationRule))]
    public TimeSpan? Timeout { get; init; }
}
