using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Grains.Security;

/// <summary>The persistent state of the API key ring.</summary>
[GenerateSerializer]
[Alias("oml.ApiKeyRingState")]
internal sealed record ApiKeyRingState
{
    [Id(0)]
    public long Revision { get; init; }

    [Id(1)]
    public IReadOnlyList<ApiKeyCredential> Keys { get; init; } = [];

    /// <summary>The last commands with the ids of their keys, oldest first.</summary>
    [Id(2)]
    public IReadOnlyList<ApiKeyCommand> Commands { get; init; } = [];

    /// <summary>The projects; the default project is listed only once it has quotas or shares.</summary>
    [Id(3)]
    public IReadOnlyList<ProjectSnapshot>? Projects { get; init; }
}
