using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Core.Work;

/// <summary>The input of a task attempt.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkStart")]
public sealed record WorkStart
{
    [Id(0)]
    public required string Id { get; init; }

    [Id(1)]
    public required string Kind { get; init; }

    [Id(2)]
    public required int Attempt { get; init; }

    /// <summary>The task's specification.</summary>
    [Id(3)]
    public required string Document { get; init; }

    /// <summary>An earlier attempt's JSON checkpoint, if any.</summary>
    [Id(4)]
    public string? Checkpoint { get; init; }

    /// <summary>The leased slots, for example <c>silo-1/cuda:0</c>.</summary>
    [Id(5)]
    public IReadOnlyList<string> Slots { get; init; } = [];

    /// <summary>The input artifacts, stored before <see cref="SubmittedAt"/>.</summary>
    [Id(6)]
    public IReadOnlyList<ArtifactId> Inputs { get; init; } = [];

    [Id(7)]
    public DateTimeOffset SubmittedAt { get; init; }

    /// <summary>The dependencies other than the document, as resolved at submission, such as <c>data/fashion@3</c>.</summary>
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
