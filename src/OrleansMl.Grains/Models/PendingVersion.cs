using OrleansMl.Contracts.Models;
using OrleansMl.Services.Reports.Automatic;

namespace OrleansMl.Grains.Models;

/// <summary>A registration that is persisted but not yet complete.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PendingVersion")]
internal sealed record PendingVersion
{
    [Id(0)]
    public required string CommandId { get; init; }

    [Id(1)]
    public required ModelVersionSnapshot Version { get; init; }

    /// <summary>The version that receives the <c>champion</c> alias because the new one must not take its requests.</summary>
    [Id(2)]
    public int? Held { get; init; }

    [Id(3)]
    public bool Follows { get; init; }

    [Id(4)]
    public int? Shared { get; init; }

    /// <summary>The reason for proposing this version as <c>champion</c>; null if it is not proposed.</summary>
    [Id(5)]
    public string? Proposal { get; init; }

    /// <summary>The promotion that waits for the version's report; null if none does.</summary>
    [Id(6)]
    public DeferredPromotion? Deferred { get; init; }

    /// <summary>The identities of the callers who may not approve <see cref="Proposal"/>.</summary>
    [Id(7)]
    public IReadOnlyList<string>? Initiators { get; init; }

    /// <summary>Whether an online run trained the version from weights that were replaced meanwhile.</summary>
    [Id(170)]
    public bool IsOutdated { get; init; }
}
