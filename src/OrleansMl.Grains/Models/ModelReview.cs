using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Models;

/// <summary>Applies proposals and approvals, which control the versions that may become champion.</summary>
internal sealed class ModelReview(string name, TimeProvider time)
{
    private const int MaxProposals = 100;

    /// <summary>The caller's name when authentication is disabled.</summary>
    private const string AnonymousCaller = "local";

    public static VersionProposal? FindProposal(ModelState state, int version) =>
        state.Proposals.FirstOrDefault(proposal => proposal.Version == version);

    public static ModelState WithProposal(ModelState state, VersionProposal proposal) =>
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

    public ModelState Propose(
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

    /// <summary>Approves or declines a proposal. Returns null if it already has this decision.</summary>
    public ModelState? Decide(
        ModelState state,
        int version,
        bool isApproved,
        string reason,
        string caller
    )
    {
        var proposal = FindProposal(state, version)
            ?? throw new NotFoundException(
                $"{name}@{version} has not been proposed for approval; run 'oml model propose {name}@{version}' first."
            );

        if (proposal.IsApproved == isApproved)
            return null;
        if (proposal.IsApproved is { } decided)
            throw new ConflictException(
                $"{proposal.DecidedBy} has already {(decided ? "approved" : "declined")} {name}@{version}. To change that decision, propose the version again. To serve a different version, move the alias."
            );

        if (state.Review.Owner is { Length: > 0 } owner && owner != caller)
            throw new ConflictException(
                $"Only the owner of {name}, '{owner}', can approve or decline its versions; the caller is '{caller}'."
            );
        if (isApproved && state.Review.IsRequired)
            RequireOtherPerson(proposal, caller, isOnlyApprover: state.Review.Owner == caller);

        return WithProposal(
            state,
            proposal with
            {
                IsApproved = isApproved,
                DecidedBy = caller,
                DecisionReason = reason,
                DecidedAt = time.GetUtcNow(),
            }
        );
    }

    /// <summary>Rejects an approval if the caller made or caused the proposal, under any of the caller's identities.</summary>
    private void RequireOtherPerson(VersionProposal proposal, string caller, bool isOnlyApprover)
    {
        var proposers = Initiators.Union([proposal.By], proposal.Initiators);
        if (caller == AnonymousCaller || !proposers.Intersect(Initiators.AddTo([caller])).Any())
            return;

        var version = $"{name}@{proposal.Version}";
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
}
