using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Versions;

namespace OrleansMl.Core.Comparisons;

/// <summary>
/// Decides whether a version may take a model's requests. Approval, and the state that the caller saw, bind every path. A person's rollback
/// and the comparison with the served version bind only automatic promotions.
/// </summary>
public sealed class ServingGate(ModelSnapshot model)
{
    private const string Champion = PromotionPolicy.ChampionAlias;

    /// <summary>Checks whether a version may serve requests that do not name it, as through a traffic policy.</summary>
    public bool MayServe(int version) => model.MayServe(version);

    /// <summary>Checks whether a version may serve an alias's requests. Reviewers try versions through other aliases, so those need no approval.</summary>
    public bool MayServe(int version, string alias) => alias != Champion || MayServe(version);

    /// <summary>Explains why a version may not serve; null if it may.</summary>
    public string? FindMissingApproval(int version) =>
        MayServe(version)
            ? null
            : $"{model.Name}@{version} is not approved: run 'oml model propose {model.Name}@{version}', then have someone else run 'oml model approve {model.Name}@{version}'. With --keep-alias, it can then start as a canary";

    /// <exception cref="ConflictException">The model requires an approval that the version lacks.</exception>
    public void RequireApproved(int version)
    {
        if (FindMissingApproval(version) is { } reason)
            throw new ConflictException($"{reason}.");
    }

    /// <summary>Explains why nothing is promoted to an alias automatically; null if it is.</summary>
    public string? FindSuspension(string alias) =>
        model.Suspensions?.FirstOrDefault(each => each.Alias == alias) is { } rollback
            ? $"automatic promotions to '{alias}' are suspended since the rollback from version {rollback.From} to {rollback.To}. To resume them, run 'oml model alias {model.Name} {alias} {model.Aliases.GetValueOrDefault(alias)} --resume'"
            : null;

    /// <summary>Explains why a new version must not take an alias automatically; null if it may.</summary>
    /// <param name="scores">Its scores and those of the version that it would replace; null if they are not compared.</param>
    public string? FindObjection(string alias, StoredScoreCheck? scores) =>
        FindSuspension(alias) ?? scores?.FindObjection();

    /// <summary>Returns the version that a person's rollback undoes; null if the move is none.</summary>
    /// <param name="latest">The version that serves because there is no champion; otherwise null.</param>
    public int? FindUndone(AliasMove move, ModelVersionSnapshot? latest = null)
    {
        ArgumentNullException.ThrowIfNull(move);
        if (move is { IsAutomatic: true } or { Resume: true })
            return null;

        // Choosing a first champion among the versions is no rollback, unless it takes the requests from an online run or a federated job.
        var holder =
            move.Alias == Champion
            && latest is not null
            && VersionKinds.LearnedOutsideDataset(latest)
                ? latest.Id.Version
                : model.Aliases.GetValueOrDefault(move.Alias);
        return move.Version < holder ? holder : null;
    }

    /// <exception cref="ConflictException">The alias has moved, the version is not approved, or automatic promotions are suspended.</exception>
    public void Require(AliasMove move)
    {
        ArgumentNullException.ThrowIfNull(move);
        RequireSeen(move.Alias, move.Expected);
        if (move.Alias == Champion && move.Version is { } version)
            RequireApproved(version);
        else if (move.Alias == Champion && model.Review.IsRequired)
            throw new ConflictException(
                $"{model.Name} requires approval, so the alias '{Champion}' can't be removed. Without the alias, requests would go to the newest version, even if that version is not approved. Point the alias at another version instead."
            );

        if (
            move.IsAutomatic
            && move.Version > model.Aliases.GetValueOrDefault(move.Alias)
            && FindSuspension(move.Alias) is { } suspension
        )
            throw new ConflictException(
                $"{model.Name}@{move.Version} was not promoted: {suspension}."
            );
    }

    /// <param name="expected">The version that the caller saw, 0 for none, or null if the caller does not say.</param>
    /// <exception cref="ConflictException">The alias points to another version.</exception>
    public void RequireSeen(string alias, int? expected)
    {
        var holder = model.Aliases.GetValueOrDefault(alias);
        if (expected is not null && expected != holder)
            throw new ConflictException(
                $"The request expected alias '{alias}' of model '{model.Name}' to {(expected == 0 ? "be unset" : $"point to version {expected}")}, but the alias {(holder == 0 ? "is unset" : $"points to version {holder}")}. Check the model's current aliases and try again."
            );
    }

    /// <summary>Explains why a canary must not divide the requests; null if it may. Its alias need not be the champion, so both versions count.</summary>
    public string? FindMissingApproval(CanaryStatus canary)
    {
        ArgumentNullException.ThrowIfNull(canary);
        return FindMissingApproval(canary.Candidate) ?? FindMissingApproval(canary.Stable);
    }

    /// <exception cref="ConflictException">The canary is not the one that the caller saw, or the command would serve an unapproved version.</exception>
    public void Require(CanaryCommand command, CanaryStatus canary, long experiment)
    {
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(canary);
        if (
            (command.Expected ?? canary.Candidate) != canary.Candidate
            || (command.ExpectedExperiment ?? experiment) != experiment
            || (command.ExpectedStep ?? canary.Step) != canary.Step
        )
            throw new ConflictException(
                $"The canary of model '{model.Name}' has changed: it now gives version {canary.Candidate} {canary.Share:P0} of the traffic, in experiment {experiment}. Check it and try again."
            );
        if (command.Action != CanaryAction.RollBack && FindMissingApproval(canary) is { } reason)
            throw new ConflictException($"{reason}.");
    }
}
