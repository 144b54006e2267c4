using OrleansMl.Code.Running;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Code.Groups;

/// <summary>News from the workers on another silo.</summary>
/// <param name="Text">Their new output.</param>
/// <param name="Offset">The position after that text.</param>
[GenerateSerializer, Immutable]
[Alias("oml.WorkerUpdate")]
internal sealed record WorkerUpdate([property: Id(0)] string Text, [property: Id(1)] int Offset)
{
    /// <summary>How they ended; null while they run or more output follows.</summary>
    [Id(2)]
    public CodeExit? Exit { get; init; }

    /// <summary>Their stored outputs, once they have ended.</summary>
    [Id(3)]
    public IReadOnlyList<WorkFile> Outputs { get; init; } = [];
}
