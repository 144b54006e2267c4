using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Work;

/// <summary>A request to run a task.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkSpec")]
public sealed record WorkSpec
{
    /// <summary>The highest allowed priority. Priorities range from -100 to 100.</summary>
    public const int MaxPriority = 100;

    /// <summary>The task's kind, which the silos must support.</summary>
    [Id(0)]
    public required string Kind { get; init; }

    /// <summary>The task's parameters as YAML or JSON, with keys specific to its kind.</summary>
    [Id(1)]
    public required string Document { get; init; }

    /// <summary>The resources that the task needs in order to start.</summary>
    [Id(2)]
    public WorkNeeds Needs { get; init; } = new();

    /// <summary>The priority, -100 to 100; higher values are scheduled first.</summary>
    [Id(3)]
    public int Priority { get; init; }

    /// <summary>
    /// The submitter. If tasks have equal priority, the scheduler favors the submitter who currently occupies the fewest slots.
    /// </summary>
    [Id(4)]
    public string SubmittedBy { get; init; } = "";

    /// <summary>How long the task is retained after it ends, from one minute to 3,650 days; null uses the default of its kind.</summary>
    [Id(5)]
    public TimeSpan? KeepFor { get; init; }

    /// <summary>The input artifacts. The task protects these artifacts from garbage collection until it ends.</summary>
    [Id(6)]
    public IReadOnlyList<ArtifactId> Inputs { get; init; } = [];

    /// <summary>Whether to execute the task even if an identical task has already run.</summary>
    [Id(7)]
    public bool Again { get; init; }
}
