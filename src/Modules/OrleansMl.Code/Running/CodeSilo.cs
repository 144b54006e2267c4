using System.Net;

namespace OrleansMl.Code.Running;

/// <summary>What this silo's configuration means for the code that it runs.</summary>
public sealed record CodeSilo
{
    public required string Name { get; init; }

    /// <summary>The address at which workers on other silos reach this one.</summary>
    public required IPAddress Address { get; init; }

    /// <summary>Whether the silo runs code.</summary>
    public required bool IsEnabled { get; init; }

    /// <summary>Whether the silo accepts grain calls without credentials.</summary>
    public required bool TrustsClients { get; init; }

    /// <summary>The silo's data folder.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Files and folders that a sandbox hides even if they are inside a mounted folder.</summary>
    public required IReadOnlyList<string> PrivatePaths { get; init; }

    /// <summary>The memory limit of a worker in bytes.</summary>
    public required long MemoryBytes { get; init; }

    /// <summary>A slot's number of CPU cores.</summary>
    public required int Cores { get; init; }
}
