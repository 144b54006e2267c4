using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Models;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Models;

// Alias moves, and the reviews that control the champion alias.
internal sealed partial class ModelGrain : IPromotionSuspensions
{
    public async Task<ModelSnapshot> MoveAliasAsync(
        AliasMove move,
        CancellationToken cancellationToken
    )
    {
        CommandIds.Check(move.CommandId);
        ModelChecks.CheckAlias(move.Alias);
        await CompletePendingAsync(cancellationToken);
        if (_state.Current.FindCommand(move.CommandId) is { } command)
            return Aliases.Replay(_state.Current, command, move);

        var state = _state.Current;
        var latest =
            move.Version < state.LastVersion
            && !state.Aliases.ContainsKey(PromotionPolicy.ChampionAlias)
                ? await ReadVersionAsync(state.LastVersion, cancellationToken)
                : null;
        var next = Aliases.Apply(state, move, latest);
        await _state.CommitAsync(await WithRowClassesAsync(next, cancellationToken));
        await PublishAsync();
        return Snapshot();
    }

    public async Task SuspendAsync(AliasChange rollback, CancellationToken cancellationToken)
    {
        var state = await GetExistingStateAsync();
        if (ModelAliases.Find(state.Aliases, rollback.Alias) == rollback.To)
            await CommitReviewAsync(Aliases.Suspend(state, rollback), rollback.Reason);
    }

    public async Task<bool> ServeAsync(int version, CancellationToken cancellationToken)
    {
        var state = await GetExistingStateAsync();
        state.RequireVersion(Name, version);
        new ServingGate(Snapshot()).RequireApproved(version);
        var classes = ClassSuccession.ServeEarlier(
            state.RowClasses,
            await ReadVersionAsync(version, cancellationToken)
        );
        if (classes is not null && classes != state.RowClasses)
            await CommitReviewAsync(
                state with
                {
                    RowClasses = classes,
                },
                $"version {version} serves an earlier class"
            );
        return classes is not null;
    }

    public async Task<ModelSnapshot> SetReviewAsync(
        ReviewRules rules,
        string by,
        CancellationToken cancellationToken
    )
    {
        var state = await GetExistingStateAsync();
        var next = state with { Review = rules };
        if (rules.IsRequired)
            next = Aliases.PinChampion(next, "new versions now require approval", by);
        return await CommitReviewAsync(
            next,
            $"review {(rules.IsRequired ? "required" : "not required")}{(rules.Owner.Length > 0 ? $", owner {rules.Owner}" : "")}"
        );
    }

    public async Task KeepChampionAsync(
        string reason,
        string by,
        CancellationToken cancellationToken
    )
    {
        await CompletePendingAsync(cancellationToken);
        var state = _state.Current;
        if (state.Exists() && Aliases.PinChampion(state, reason, by) is var next && next != state)
            await CommitReviewAsync(next, reason);
    }

    public async Task<ModelSnapshot> ProposeAsync(
        int version,
        string reason,
        string by,
        CancellationToken cancellationToken
    )
    {
        var state = await GetExistingStateAsync();
        state.RequireVersion(Name, version);
        if (ModelReview.FindProposal(state, version) is { IsApproved: not false })
            return Snapshot();

        return await CommitReviewAsync(
            Review.Propose(state, version, reason, ChangeNotes.CallerOr(by), Initiators.Current),
            $"version {version} proposed: {reason}"
        );
    }

    public async Task<ModelSnapshot> DecideAsync(
        int version,
        bool isApproved,
        string reason,
        string by,
        CancellationToken cancellationToken
    )
    {
        var state = await GetExistingStateAsync();
        if (
            Review.Decide(state, version, isApproved, reason, ChangeNotes.CallerOr(by))
            is not { } next
        )
            return Snapshot();

        return await CommitReviewAsync(
            next,
            $"version {version} {(isApproved ? "approved" : "declined")}{(reason.Length > 0 ? $": {reason}" : "")}"
        );
    }

    private async Task<ModelState> WithRowClassesAsync(
        ModelState next,
        CancellationToken cancellationToken
    )
    {
        var model = Snapshot();
        var from = ModelViews.Resolve(model, "") ?? 0;
        var to = ModelViews.Resolve(next.ToSnapshot(Name), "") ?? 0;
        if (
            model.RowClasses is null
            || from == to
            || !model.IsServable(from)
            || !model.IsServable(to)
        )
            return next;

        return next with
        {
            RowClasses = ClassSuccession.Move(
                model,
                await ReadVersionAsync(from, cancellationToken),
                await ReadVersionAsync(to, cancellationToken)
            ),
        };
    }

    private async Task<ModelState> GetExistingStateAsync()
    {
        await CompletePendingAsync(CancellationToken.None);
        return _state.Current.Exists()
            ? _state.Current
            : throw new NotFoundException($"Model '{Name}' was not found.");
    }

    private async Task<ModelSnapshot> CommitReviewAsync(ModelState next, string note)
    {
        ChangeNotes.Add(note);
        await _state.CommitAsync(next);
        await PublishAsync();
        return Snapshot();
    }
}
