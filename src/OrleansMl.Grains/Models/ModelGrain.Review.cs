using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Models;

// Review: proposals and approvals, which control the versions that may become champion.
internal sealed partial class ModelGrain
{
    private const int MaxProposals = 100;

    /// <summary>The caller's name when authentication is disabled.</summary>
    private const string AnonymousCaller = "local";

    public async Task<ModelSnapshot> SetReviewAsync(
        ReviewRules rules,
        string by,
        CancellationToken cancellationToken
    )
    {
        var state = await GetExistingStateAsync();
        var next = state with { Review = rules };
        if (rules.IsRequired)
            next = PinChampion(next, "new versions now require approval", by);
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
        if (state.Exists() && PinChampion(state, reason, by) is var next && next != state)
            await CommitReviewAsync(next, reason);
    }

    /// <summary>Pins the champion alias. Without the alias, requests would go to the newest version, which has not been reviewed.</summary>
    private ModelState PinChampion(ModelState state, string reason, string by)
    {
        var next = state with { ChampionFollows = false };
        if (FindAlias(state.Aliases, PromotionPolicy.ChampionAlias) is not null)
            return next;

        var serving =
            state.LastVersion > 0 ? state.Shared ?? state.LastVersion : state.Stored!.Keys.Max();
        return WithAliasMoved(next, PromotionPolicy.ChampionAlias, serving, reason, by);
    }

    public async Task<ModelSnapshot> ProposeAsync(
        int version,
        string reason,
        string by,
        CancellationToken cancellationToken
    )
    {
        var state = await GetExistingStateAsync();
        RequireVersion(version);
        if (FindProposal(version) is { IsApproved: not false })
            return Snapshot();

        return await CommitReviewAsync(
            Propose(state, version, reason, ChangeNotes.CallerOr(by), Initiators.Current),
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
        var proposal =
            FindProposal(version)
            ?? throw new NotFoundException(
                $"{Name}@{version} has not been proposed for approval; run 'oml model propose {Name}@{version}' first."
            );

        if (proposal.IsApproved == isApproved)
            return Snapshot();
        if (proposal.IsApproved is { } decided)
            throw new ConflictException(
                $"{proposal.DecidedBy} has already {(decided ? "approved" : "declined")} {Name}@{version}. To change that decision, propose the version again. To serve a different version, move the alias."
            );

        var caller = ChangeNotes.CallerOr(by);
        if (state.Review.Owner is { Length: > 0 } owner && owner != caller)
            throw new ConflictException(
                $"Only the owner of {Name}, '{owner}', can approve or decline its versions; the caller is '{caller}'."
            );
        if (isApproved && state.Review.IsRequired)
            RequireOtherPerson(proposal, caller, isOnlyApprover: state.Review.Owner == caller);

        return await CommitReviewAsync(
            WithProposal(
                state,
                proposal with
                {
                    IsApproved = isApproved,
                    DecidedBy = caller,
                    DecisionReason = reason,
                    DecidedAt = time.GetUtcNow(),
                }
            ),
            $"version {version} {(isApproved ? "approved" : "declined")}{(reason.Length > 0 ? $": {reason}" : "")}"
        );
    }

    /// <summary>Rejects an approval if the caller made or caused the proposal, under any of the caller's identities.</summary>
    private void RequireOtherPerson(VersionProposal proposal, string caller, bool isOnlyApprover)
    {
        var proposers = Initiators.Union([proposal.By], proposal.Initiators);
        if (caller == AnonymousCaller || !proposers.Intersect(Initiators.AddTo([caller])).Any())
            return;

        var version = $"{Name}@{proposal.Version}";
        var cause =
            caller == proposal.By
                ? $"'{caller}' proposed {version}"
                : $"{version} was proposed by '{proposal.By}' on behalf of '{caller}'";
        throw new ConflictException(
            $"{cause}, so someone else must approve it."
                + (
                    isOnlyApprover
                        ? $" Because '{caller}' is also the model's only approver, run 'oml model decline {version}' and have someone else run 'oml model propose {version}'. You can then approve their proposal."
                        : ""
                )
        );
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
        await _catalog.PublishAsync(BuildCatalogChange);
        await push.SendAsync(Name);
        return Snapshot();
    }

    private void RequireApproved(int? version)
    {
        if (!_state.Current.Review.IsRequired)
            return;
        if (version is not { } number)
            throw new ConflictException(
                $"{Name} requires approval, so the alias '{PromotionPolicy.ChampionAlias}' can't be removed. Without the alias, requests would go to the newest version, even if that version is not approved. Point the alias at another version instead."
            );
        if (!Snapshot().MayServe(number))
            throw new ConflictException(
                $"{Name}@{number} is not approved: run 'oml model propose {Name}@{number}', then have someone else run 'oml model approve {Name}@{number}'."
            );
    }

    private VersionProposal? FindProposal(int version) =>
        _state.Current.Proposals.FirstOrDefault(proposal => proposal.Version == version);

    private ModelState Propose(
        ModelState state,
        int version,
        string reason,
        string by,
        IReadOnlyList<string>? initiators
    ) =>
        WithProposal(
            state,
            new VersionProposal
            {
                Version = version,
                By = by,
                Initiators = initiators is { Count: > 0 } ? initiators : null,
                Reason = reason,
                At = time.GetUtcNow(),
            }
        );

    private static ModelState WithProposal(ModelState state, VersionProposal proposal) =>
        state with
        {
            Proposals =
            [
                proposal,
                .. state
                    .Proposals.Where(other => other.Version != proposal.Version)
                    .Take(MaxProposals - 1),
            ],
        };
}
