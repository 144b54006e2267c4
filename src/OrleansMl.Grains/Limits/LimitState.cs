using OrleansMl.Core.Limits;

namespace OrleansMl.Grains.Limits;

/// <summary>The persistent state of a limit.</summary>
[GenerateSerializer]
[Alias("oml.LimitState")]
internal sealed record LimitState
{
    [Id(0)]
    public UsageLedger Ledger { get; init; } = new();
}
