using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;

namespace OrleansMl.Federated.Publishing;

/// <summary>An operator's decision about an alias. Without one, devices get the versions that their jobs have published.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AliasSetting")]
public sealed record AliasSetting
{
    /// <summary>True for all devices of the project, and false for none.</summary>
    [Id(0)]
    public bool IsPublished { get; init; }

    [Id(1)]
    public int? Canary { get; init; }

    [Id(2)]
    public double Fraction { get; init; }

    /// <summary>The alias's version when the rollout began.</summary>
    [Id(3)]
    public int Stable { get; init; }

    /// <summary>The time of the alias's last move before the rollout. A rollback to <see cref="Stable"/> must not revive the canary.</summary>
    [Id(4)]
    public DateTimeOffset? MovedAt { get; init; }

    public static DateTimeOffset? FindLastMove(ModelSnapshot model, string alias) =>
        model.History.FirstOrDefault(move => move.Alias == alias)?.At;

    /// <summary>Returns the canary's version, or null if there is no rollout it has ended, or it lacks approval.</summary>
    public int? FindCanary(ModelSnapshot model, string alias) =>
        Canary is { } canary
        && model.IsServable(canary)
        && new ServingGate(model).MayServe(canary, alias)
        && model.Aliases.GetValueOrDefault(alias) == Stable
        && FindLastMove(model, alias) == MovedAt
            ? canary
            : null;
}
