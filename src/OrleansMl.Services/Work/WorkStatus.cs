using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>A task's status, as reported to the pool.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkStanding")]
internal sealed record WorkStatus(
    [property: Id(0)] WorkPhase Phase,
    [property: Id(1)] int Attempt,
    [property: Id(2)] PooledWork Work
);
