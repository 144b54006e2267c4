using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Trust;

namespace OrleansMl.Grains.Models;

/// <summary>Who decides what callers get.</summary>
internal sealed partial class ModelGrain
{
    private const int MostProposals = 100;

    /// <summary>Who asks where nobody signs in.</summary>
    private const string Anybody = "local";

    public async Task<ModelSnapshot> SetReviewAsync(
        ReviewRules rules,
        string by,
        CancellationToken cancellationToken
    )
    {
        var state = await ReadyAsync();
        var next = state with { Review = rules };
        if (rules.IsRequired)
            next = Keep(next, "new versions now require approval", by);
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
        if (state.LastVersion > 0 && Keep(state, reason, by) is var next && next != state)
            await CommitReviewAsync(next, reason);
    }

    /// <summary>Without the alias calls go to the newest version, which nobody has judged.</summary>
    private ModelState Keep(ModelState state, string reason, string by)
    {
        var next = state with { ChampionFollows = false };
        return Find(state.Aliases, PromotionPolicy.ChampionAlias) is null
            ? Move(
                next,
                PromotionPolicy.ChampionAlias,
                state.Shared ?? state.LastVersion,
                reason,
                by
            )
            : next;
    }

    public async Task<ModelSnapshot> ProposeAsync(
        int version,
        string reason,
        string by,
        CancellationToken cancellationToken
    )
    {
        var state = await ReadyAsync();
        if (version < 1 || version > state.LastVersion)
            throw new NotFoundException(
                $"Model '{Name}' has no version {version}; its versions are 1 to {state.LastVersion}."
            );
        if (FindProposal(version) is { IsApproved: not false })
            return Snapshot();
        return await CommitReviewAsync(
            Propose(state, version, reason, ChangeNotes.CallerOr(by)),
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
        var state = await ReadyAsync();
        var proposal =
            FindProposal(version)
            ?? throw new NotFoundException(
                $"{Name}@{version} has not been proposed; run 'oml model propose {Name}@{version}' first."
            );
        if (proposal.IsApproved == isApproved)
            return Snapshot();
        if (proposal.IsApproved is { } decided)
            throw new ConflictException(
                $"{proposal.DecidedBy} has already {(decided ? "approved" : "declined")} {Name}@{version}: propose it again, or point the alias at another version."
            );
        var who = ChangeNotes.CallerOr(by);
        if (state.Review.Owner is { Length: > 0 } owner && owner != who)
            throw new ConflictException(
                $"Only the owner of {Name}, '{owner}', can approve or decline its versions; the caller is '{who}'."
            );
        if (isApproved && state.Review.IsRequired && who == proposal.By && who != Anybody)
            throw new ConflictException(
                $"'{who}' proposed {Name}@{version}, so someone else must approve it."
            );
        return await CommitReviewAsync(
            Replace(
                state,
                proposal with
                {
                    IsApproved = isApproved,
                    DecidedBy = who,
                    DecisionReason = reason,
                    DecidedAt = time.GetUtcNow(),
                }
            ),
            $"version {version} {(isApproved ? "approved" : "declined")}{(reason.Length > 0 ? $": {reason}" : "")}"
        );
    }

    private async Task<ModelState> ReadyAsync()
    {
        await CompletePendingAsync(CancellationToken.None);
        return _state.Current.LastVersion > 0
            ? _state.Current
            : throw new NotFoundException($"Model '{Name}' was not found.");
    }

    private async Task<ModelSnapshot> CommitReviewAsync(ModelState next, string note)
    {
        ChangeNotes.Add(note);
        await _state.CommitAsync(next);
        await _catalog.PublishAsync(Row);
        await push.SendAsync(Name);
        return Snapshot();
    }

    private void RequireApproved(int? version)
    {
        if (!_state.Current.Review.IsRequired)
            return;
        if (version is not { } number)
            throw new ConflictException(
                $"{Name} requires approval, so the alias '{PromotionPolicy.ChampionAlias}' can't be removed: requests would go to the newest version. Point the alias at another version instead."
            );
        if (!Snapshot().MayServe(number))
            throw new ConflictException(
                $"{Name}@{number} is not approved: run 'oml model propose {Name}@{number}', then have someone else run 'oml model approve {Name}@{number}'."
            );
    }

    private VersionProposal? FindProposal(int version) =>
        _state.Current.Proposals.FirstOrDefault(proposal => proposal.Version == version);

    private ModelState Propose(ModelState state, int version, string reason, string by) =>
        Replace(
            state,
            new VersionProposal
            {
                Version = version,
                By = by,
                Reason = reason,
                At = time.GetUtcNow(),
            }
        );

    private static ModelState Replace(ModelState state, VersionProposal proposal) =>
        state with
        {
            Proposals =
            [
                proposal,
                .. state
                    .Proposals.Where(other => other.Version != proposal.Version)
                    .Take(MostProposals - 1),
            ],
        };
}
