using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Training.Online;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Services.Training.Online;

/// <summary>Distinguishes the retrainings and rollbacks in a model's snapshot from an online run's own progress.</summary>
internal sealed class ServedChanges(
    IGrainFactory grains,
    TrainingRunSnapshot run,
    ModelSnapshot model,
    DateTimeOffset now
)
{
    private const string Champion = PromotionPolicy.ChampionAlias;

    private readonly ServedVersions _current = ServedVersions.Of(model, run.Spec.PromotionAlias);

    private string Owner => $"run/{run.Id}";

    /// <summary>Reconstructs what the run would have seen at its submission, since the model may have changed while it was queued.</summary>
    public async Task<OnlineState> BeginAsync(string position, CancellationToken cancellationToken)
    {
        var champion = HolderAtSubmission(Champion);
        var latest = model.LatestVersion;
        while (
            latest > 0
            && !((await FindAsync(latest, cancellationToken))?.CreatedAt <= run.SubmittedAt)
        )
            latest--;

        var served = champion > 0 ? champion : await SkipRejectedAsync(latest, cancellationToken);
        var isServed = champion == 0;
        if (run.Version is not null)
        {
            // The run has versions but no record of what it saw, so only the present aliases can decide.
            isServed = _current.Champion == 0;
        }
        else if (await FindLatestStartAsync(cancellationToken) is { } start)
        {
            var isSuperseded =
                start.Id.Version != served
                && (
                    start.Id.Version < served
                    || IsRejected(start)
                    || LastMove(Champion)?.At > start.CreatedAt
                );
            isServed |= isSuperseded || start.Id.Version == served;
            if (isSuperseded)
                served = 0;
        }

        return new()
        {
            Seen = new() { Aliased = HolderAtSubmission(run.Spec.PromotionAlias) },
            Served = served,
            OwnAfter = latest,
            MovesChampion = isServed && run.Spec.PromotionRules.Count == 0,
            Position = position,
        };
    }

    /// <summary>Returns the state that has seen the snapshot, and the version that the run must first continue from, if any.</summary>
    public async Task<(OnlineState Next, ServedChange? Change)> CompareAsync(
        OnlineState state,
        CancellationToken cancellationToken
    )
    {
        // A champion that only protects callers from an incompatible version advances to the run's versions too.
        if (
            run.Spec.PromotionRules.Count == 0
            && LastMove(Champion) is { From: not null } move
            && move.By == Owner
        )
            state = state with { MovesChampion = true };
        if (_current == state.Seen)
            return (state, null);

        var served =
            _current.Champion > 0
                ? _current.Champion
                : await SkipRejectedAsync(_current.Latest, cancellationToken);
        var change = await ClassifyAsync(
            Champion,
            state.Served,
            served,
            state.OwnAfter,
            cancellationToken
        );
        if (run.Spec.PromotionAlias is not Champion)
            change ??= await ClassifyAsync(
                run.Spec.PromotionAlias,
                state.Seen.Aliased,
                _current.Aliased,
                state.OwnAfter,
                cancellationToken
            );
        return (state with { Seen = _current, Served = served }, change);
    }

    private async Task<ServedChange?> ClassifyAsync(
        string alias,
        int before,
        int number,
        int ownAfter,
        CancellationToken cancellationToken
    )
    {
        var move = LastMove(alias) is { } last && last.To == number ? last : null;
        if (number == 0 || number == before || move?.By == Owner)
            return null;

        var id = new ModelVersionId(model.Name, number);
        var version = await FindAsync(number, cancellationToken);
        var isOwn = version?.Lineage.Run == run.Id;
        var isProgress = isOwn && number > Math.Max(before, ownAfter);
        var isStartPromoted = id == run.Spec.Start?.Version && before <= ownAfter;
        if (isProgress || isStartPromoted)
            return null;

        // The version was served before the run began, so 'online.from' decides.
        if (before == 0 && (move?.At ?? version?.CreatedAt) <= run.SubmittedAt)
            return new(id, Since: null);

        var isRollback = isOwn || number <= ownAfter;
        if (isRollback || version is null)
            return new(id, move?.At ?? now);

        var retraining = version.Lineage.Run is { } other
            ? await grains.GetGrain<ITrainingRunGrain>(other.Value).GetAsync(cancellationToken)
            : null;
        return new(id, retraining?.SubmittedAt ?? version.CreatedAt);
    }

    /// <summary>Returns the start version if the configuration names it as the model's latest; otherwise null.</summary>
    private async Task<ModelVersionSnapshot?> FindLatestStartAsync(
        CancellationToken cancellationToken
    ) =>
        StoredConfigs.Get(run.Spec.Config).StartFrom?.Model == $"{model.Name}@latest"
        && run.Spec.Start is { } start
            ? await FindAsync(start.Version.Version, cancellationToken)
            : null;

    /// <summary>Returns the newest version up to a number that no promotion rule rejected, or 0.</summary>
    private async Task<int> SkipRejectedAsync(int number, CancellationToken cancellationToken)
    {
        while (
            number > 0
            && (
                await FindAsync(number, cancellationToken) is not { } version || IsRejected(version)
            )
        )
            number--;
        return number;
    }

    private bool IsRejected(ModelVersionSnapshot version) =>
        version.Promotion is { Promoted: false } && version.Lineage.Run != run.Id;

    private int HolderAtSubmission(string alias) =>
        model.History.LastOrDefault(move => move.Alias == alias && move.At > run.SubmittedAt)
            is { } first
            ? first.From ?? 0
            : model.Aliases.GetValueOrDefault(alias);

    private AliasChange? LastMove(string alias) =>
        model.History.FirstOrDefault(move => move.Alias == alias);

    private async Task<ModelVersionSnapshot?> FindAsync(
        int number,
        CancellationToken cancellationToken
    ) =>
        model.IsServable(number)
            ? await grains
                .GetGrain<IModelGrain>(model.Name)
                .GetVersionAsync(number, cancellationToken)
            : null;
}
