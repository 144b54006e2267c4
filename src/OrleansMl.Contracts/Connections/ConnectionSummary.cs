namespace OrleansMl.Contracts.Connections;

/// <summary>A database or bucket that an administrator has configured for a project. Its address and credentials are never returned.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ConnectionSummary")]
public sealed record ConnectionSummary
{
    /// <summary>The name, with the project's prefix, such as <c>shop.warehouse</c>.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The only project that may use the connection.</summary>
    [Id(1)]
    public required string Project { get; init; }

    /// <summary>The kind of server.</summary>
    [Id(2)]
    public required ConnectionType Type { get; init; }

    /// <summary>Whether scoring jobs may write their results through the connection.</summary>
    [Id(3)]
    public bool AllowWrites { get; init; }

    /// <summary>The administrator's note for users; may be empty.</summary>
    [Id(4)]
    public string Description { get; init; } = "";
}
