using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Retraining.Core;

/// <summary>A model with continuous training, as one step of a cycle finds it.</summary>
public sealed record Cycle(
    ModelSnapshot Snapshot,
    ServingPolicy Serving,
    RetrainingPolicy Policy,
    RetrainedTask Champion,
    RetrainingState State
)
{
    /// <summary>Whether silos of the previous release may run, which know neither weights nor open rows.</summary>
    public bool IsUpgrading { get; init; }

    public string Model => Snapshot.Name;

    public string Dataset => RetrainingNames.Dataset(Model);

    public string HeldDataset => RetrainingNames.HeldDataset(Model);

    public string OpenDataset => RetrainingNames.OpenDataset(Model);

    /// <summary>The version of <see cref="Dataset"/> whose rows the champion has learned.</summary>
    public int LearnedThrough =>
        Champion.Version.Lineage.Dataset is { } own && own.Name == Dataset
            ? own.Version
            : State.SourceCopy;

    /// <summary>The versions that became the champion, newest first.</summary>
    public IEnumerable<AliasChange> Moves =>
        Snapshot.History.Where(move =>
            move is { Alias: PromotionPolicy.ChampionAlias, To: not null }
        );

    /// <summary>The promotions of the user's own trainings, newest first. The versions that cycles created are listed until they are deleted.</summary>
    public IEnumerable<AliasChange> OwnTrainings =>
        Moves.Where(move =>
            Snapshot.IsServable(move.To!.Value)
            && State.Versions.All(each => each.Version != move.To)
        );

    /// <summary>The champion before this one, or null.</summary>
    public int? Previous => Moves.FirstOrDefault()?.From;

    /// <summary>The champion, if a cycle created it; otherwise null.</summary>
    public CycleVersion? Own =>
        State.Versions.FirstOrDefault(each => each.Version == Champion.Version.Id.Version);

    /// <inheritdoc cref="CycleVersion.IsFallback"/>
    public bool ServesFallback => Own is { IsFallback: true };

    /// <summary>
    /// Whether a person preferred the champion to another version, by moving the alias or by promoting a training of their own. A cycle,
    /// a canary and an application's training choose by a comparison instead.
    /// </summary>
    public bool IsChosenByPerson =>
        Moves.FirstOrDefault() is { From: not null } move
        // An application without rows registers its rule again when its class or its options change.
        && !(Champion.IsRule && move.To > move.From)
        && !FollowsDeployment(move)
        && !(
            move.By.StartsWith("flow/", StringComparison.Ordinal)
            || (
                (
                    move.By.StartsWith("work/", StringComparison.Ordinal)
                    || move.By == CanaryRules.Actor
                ) && (Own is not null || Champion.Version.RowClass is not null)
            )
        );

    /// <summary>Why nothing is promoted automatically, or null.</summary>
    public string? Suspension =>
        new ServingGate(Snapshot).FindSuspension(PromotionPolicy.ChampionAlias);

    // Whoever returns to the columns of an application's earlier class has rolled its deployment back, and has judged no model.
    private bool FollowsDeployment(AliasChange move) =>
        Snapshot.RowClasses is not null
        && move.To < move.From
        && State.Schema.Past is [.., var left]
        && move.From <= left.Through;
}
