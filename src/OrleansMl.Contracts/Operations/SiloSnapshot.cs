namespace OrleansMl.Contracts.Operations;

/// <summary>The status of a silo, for operators.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SiloSnapshot")]
public sealed record SiloSnapshot
{
    /// <summary>The silo's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The silo's Orleans address.</summary>
    [Id(1)]
    public required string Address { get; init; }

    /// <summary>
    /// The silo's Orleans membership status, such as <c>Active</c>. The status is <c>Left</c> if the silo shut down deliberately, and
    /// <c>Dead</c> if other silos declared it dead.
    /// </summary>
    [Id(2)]
    public required string Status { get; init; }

    /// <summary>The silo's roles, which can include <c>gateway</c>, <c>serve</c> and <c>train</c>.</summary>
    [Id(3)]
    public IReadOnlyList<string> Roles { get; init; } = [];

    /// <summary>The accelerators of the silo's compute slots, such as <c>cpu</c> or <c>cuda</c>.</summary>
    [Id(4)]
    public IReadOnlyList<string> Accelerators { get; init; } = [];

    /// <summary>The total memory of the silo's machine or container, in bytes.</summary>
    [Id(5)]
    public long MemoryBytes { get; init; }

    /// <summary>The silo's labels, as key-value pairs. A task can ask to run only on silos with certain labels.</summary>
    [Id(6)]
    public IReadOnlyDictionary<string, string> Labels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The URL of the silo's HTTP API; null if the silo does not have the role <c>gateway</c>.</summary>
    [Id(7)]
    public string? GatewayUrl { get; init; }

    /// <summary>The silo's software version, with the abbreviated commit hash if known. Null if the silo has left the cluster.</summary>
    [Id(8)]
    public string? Version { get; init; }
}
