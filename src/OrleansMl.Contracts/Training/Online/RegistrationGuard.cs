using System.ComponentModel;

namespace OrleansMl.Contracts.Training.Online;

/// <summary>Makes a registration a compare-and-set, so that an online run or a federated job never replaces a version that it has not seen.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RegistrationGuard")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RegistrationGuard
{
    /// <summary>The versions that must still be served.</summary>
    [Id(0)]
    public required ServedVersions Expected { get; init; }

    /// <summary>Whether the version takes an existing alias <c>champion</c> without promotion rules.</summary>
    [Id(1)]
    public bool MovesChampion { get; init; }

    /// <summary>Whether the version is registered without being served if the expectation fails. Otherwise that is a conflict.</summary>
    [Id(2)]
    public bool KeepsVersion { get; init; }
}
