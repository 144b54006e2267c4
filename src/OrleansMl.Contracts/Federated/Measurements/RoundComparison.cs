using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training.Online;

namespace OrleansMl.Contracts.Federated;

/// <summary>The version that an evaluation compared the job's model with, and the aliases at that time.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RoundComparison")]
public sealed record RoundComparison
{
    /// <summary>The compared version, or null if there was none.</summary>
    [Id(0)]
    public ModelVersionId? Version { get; init; }

    /// <summary>Whether <see cref="Version"/> was the champion of the job's model.</summary>
    [Id(1)]
    public bool IsChampion { get; init; }

    /// <summary>The served versions of the job's model. The evaluation justifies a promotion only while they are unchanged.</summary>
    [Id(2)]
    public required ServedVersions Served { get; init; }

    /// <summary>The reason why devices could not score the version of <c>evaluation.compare_with</c>, which prevents a promotion; or null.</summary>
    [Id(3)]
    public string? Obstacle { get; init; }

    /// <summary>The reason why the scores do not justify replacing <see cref="Version"/>, or null.</summary>
    [Id(4)]
    public string? Objection { get; init; }
}
