using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Flows;

/// <summary>A workflow: its steps, schedule and triggers.</summary>
public sealed record FlowDocument
{
    /// <summary>The schedule for automatic runs.</summary>
    [Key("The schedule on which the flow runs.", Unset = "no schedule")]
    public FlowTimetable? Schedule { get; init; }

    /// <summary>The model whose new events a scheduled run needs.</summary>
    [Key(
        "Skip a scheduled run, without a record, unless this model's continuous training has something to learn from its topic.",
        Unset = "none"
    )]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string? IfNewEvents { get; init; }

    /// <summary>Other events that trigger a run.</summary>
    [Key("Triggers that start the flow, in addition to its schedule.", Unset = "none")]
    [Count(1, 20)]
    public IReadOnlyList<FlowTrigger> Triggers { get; init; } = [];

    /// <summary>How a trigger is handled while a run is active.</summary>
    [Key(
        "What happens when a run is triggered while an earlier one is active: queue the new run, skip it, or cancel the earlier run."
    )]
    [Words("queue", "skip", "cancel")]
    public OverlapPolicy Overlap { get; init; } = OverlapPolicy.Queue;

    /// <summary>The parameters that its steps can reference.</summary>
    [Key(
        "Parameters available to steps as ${parameters.name}; a manual run can override them.",
        Unset = "none"
    )]
    [Form(typeof(StepInputRule), "a mapping of names to values")]
    public StepInput? Parameters { get; init; }

    /// <summary>The maximum number of concurrent steps.</summary>
    [Key("Maximum number of concurrent steps.")]
    [Range(1, 1_000)]
    public int Parallel { get; init; } = 32;

    /// <summary>The steps, keyed by name.</summary>
    [Key("The steps by name. Names consist of letters, digits and _.")]
    [Count(1, FlowPlan.MaxSteps, Keys = "step names")]
    public required IReadOnlyDictionary<string, StepDocument> Steps { get; init; }

    /// <summary>Lists the resources that decide when the flow runs.</summary>
    public IEnumerable<ResourceUse> GetTriggerUses() =>
        Triggers
            .SelectMany(trigger => trigger.GetUses())
            .Concat(
                IfNewEvents is { } model ? [ResourceUse.Change(ResourceKind.Model, model)] : []
            );

    /// <summary>Parses a flow, or returns false with all errors.</summary>
    public static bool TryParse(
        string text,
        [NotNullWhen(true)] out FlowPlan? plan,
        out IReadOnlyList<DocumentError> errors
    ) =>
        Document.TryRead(
            text,
            new DocumentLimits(),
            (FlowDocument read, DocumentParseContext reading) => FlowPlan.Of(read, reading),
            out plan,
            out errors
        );
}
