using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Work;

/// <summary>A request to run a task.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkSpec")]
public sealed record WorkSpec
{
    /// <summary>The highest allowed priority. Priorities range from -100 to 100.</summary>
    public const int MaxPriority = 100;

    /// <summary>The kind of task to run, such as <c>notebook</c> or <c>report</c>. The cluster's silos must support this kind of task.</summary>
    [Id(0)]
    public required string Kind { get; init; }

    /// <summary>The task's parameters, as YAML or JSON. The valid keys depend on the kind of task.</summary>
    [Id(1)]
    public required string Document { get; init; }

    /// <summary>The resources that the task needs in order to start.</summary>
    [Id(2)]
    public WorkNeeds Needs { get; init; } = new();

    /// <summary>The task's priority, from -100 to 100. Tasks with a higher priority are scheduled first.</summary>
    [Id(3)]
    public int Priority { get; init; }

    /// <summary>
    /// The name of the caller who submits the task. If tasks have equal priority, the scheduler favors the submitter who currently occupies
    /// the fewest compute slots.
    /// </summary>
    [Id(4)]
    public string SubmittedBy { get; init; } = "";

    /// <summary>
    /// How long the task's record is retained after the task ends, from one minute to 3,650 days. If null, the default for this kind of
    /// task applies.
    /// </summary>
    [Id(5)]
    public TimeSpan? KeepFor { get; init; }

    /// <summary>The artifacts that the task reads. The input artifacts are protected from garbage collection until the task ends.</summary>
    [Id(6)]
    public IReadOnlyList<ArtifactId> Inputs { get; init; } = [];

    /// <summary>Whether to execute the task even if an identical task has already run.</summary>
    [Id(7)]
    public bool Again { get; init; }
}
