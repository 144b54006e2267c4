namespace OrleansMl.Contracts.Federated;

/// <summary>The versions that devices get when they name an alias.</summary>
public sealed record DevicePublication
{
    /// <summary>The alias.</summary>
    public required string Alias { get; init; }

    /// <summary>The alias's version, or null if the alias was removed.</summary>
    public int? Version { get; init; }

    /// <summary>Whether all devices of the model's project follow the alias, whichever version it has.</summary>
    public bool IsForAllDevices { get; init; }

    /// <summary>The federated jobs whose devices get the version.</summary>
    public IReadOnlyList<string> Jobs { get; init; } = [];

    /// <summary>The version in a staged rollout.</summary>
    public int? Canary { get; init; }

    /// <summary>The fraction of the devices that get <see cref="Canary"/>.</summary>
    public double? Fraction { get; init; }

    /// <summary>Whether the cluster is still deriving a version's files for devices.</summary>
    public bool IsPackaging { get; init; }

    /// <summary>The reason why a version's files could not be derived.</summary>
    public string? Error { get; init; }
}
