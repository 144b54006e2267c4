using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>An attempt's progress report.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkReport")]
internal sealed record WorkReport
{
    /// <summary>The fencing token.</summary>
    [Id(0)]
    public required int Attempt { get; init; }

    [Id(1)]
    public WorkProgress? Progress { get; init; }

    /// <summary>The JSON checkpoint that the next attempt would resume from.</summary>
    [Id(2)]
    public string? Checkpoint { get; init; }

    /// <summary>A file that is in the artifact store.</summary>
    [Id(3)]
    public WorkFile? File { get; init; }

    /// <summary>Changes to several files. Only tasks that run code send them.</summary>
    [Id(4)]
    public WorkFileChanges? Changes { get; init; }
}
