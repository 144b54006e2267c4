using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Core.Work;

/// <summary>What an attempt begins with.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkStart")]
public sealed record WorkStart
{
    /// <summary>The work's id.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>Its kind.</summary>
    [Id(1)]
    public required string Kind { get; init; }

    /// <summary>The attempt's number.</summary>
    [Id(2)]
    public required int Attempt { get; init; }

    /// <summary>What is to be done.</summary>
    [Id(3)]
    public required string Document { get; init; }

    /// <summary>What an earlier attempt had reached, JSON; null: nothing.</summary>
    [Id(4)]
    public string? Checkpoint { get; init; }

    /// <summary>Its slots, for example <c>silo-1/cuda:0</c>.</summary>
    [Id(5)]
    public IReadOnlyList<string> Slots { get; init; } = [];

    /// <summary>Artifacts that it needs, which were stored before <see cref="SubmittedAt"/>.</summary>
    [Id(6)]
    public IReadOnlyList<ArtifactId> Inputs { get; init; } = [];

    /// <summary>When the work was submitted.</summary>
    [Id(7)]
    public DateTimeOffset SubmittedAt { get; init; }

    /// <summary>What it depends on beside its document, as it was when the work was submitted: <c>data/fashion@3</c>.</summary>
    [Id(8)]
    public IReadOnlyList<string> MadeOf { get; init; } = [];

    /// <summary>The owner on whose behalf the task runs code, as JSON; null if it runs none.</summary>
    [Id(9)]
    public string? Owner { get; init; }

    /// <summary>The token with which the attempt's code calls the cluster; null if it runs none.</summary>
    [Id(10)]
    public string? Token { get; init; }

    /// <summary>The files that earlier attempts stored.</summary>
    [Id(11)]
    public IReadOnlyList<WorkFile> Files { get; init; } = [];

    /// <summary>The number of failed attempts since the task was submitted or resumed.</summary>
    [Id(12)]
    public int FailedAttempts { get; init; }

    /// <summary>The identities of the callers who started or resumed the task, directly or through a parent task.</summary>
    [Id(13)]
    public IReadOnlyList<string>? Initiators { get; init; }
}
