using System.Collections.Immutable;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>The result and checkpoint of a <see cref="SimulationTask"/>.</summary>
public sealed record SimulationResult
{
    /// <summary>The job's name.</summary>
    public required string Job { get; init; }

    /// <summary>The last version that the job registered; null in a checkpoint.</summary>
    public ModelVersionId? Version { get; init; }

    /// <summary>The devices' outcomes.</summary>
    public SimulationStatistics Statistics { get; init; } = new();

    /// <summary>The number of device tasks that each compute slot ran.</summary>
    public ImmutableSortedDictionary<string, int> Slots { get; init; } =
        ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal);

    /// <summary>Notes and warnings, such as why a GPU was not used.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Where another attempt continues; null in a result and before the first round.</summary>
    public SimulationPosition? Position { get; init; }
}
