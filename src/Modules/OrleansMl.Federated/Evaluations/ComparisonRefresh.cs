using OrleansMl.Core.Artifacts;
using OrleansMl.Federated.Jobs;

namespace OrleansMl.Federated.Evaluations;

/// <summary>Gives each evaluation on devices the version that <c>evaluation.compare_with</c> names when the round opens.</summary>
internal sealed class ComparisonRefresh(
    IJobCalls calls,
    IArtifactReferences references,
    BackgroundCleanup cleanup
)
{
    /// <summary>Returns the state of a job that waits for the compared version's weights.</summary>
    public static FederatedJobState Wait(FederatedJobState state, DateTimeOffset now) =>
        state with
        {
            OpenAt = now + StepAttempts.RetryInterval,
            Error =
                $"{JobViews.WaitingPrefix} the version in evaluation.compare_with is being packaged for devices.",
        };

    /// <summary>Returns the state from which the next round opens, or null if the job must wait.</summary>
    public async Task<FederatedJobState?> TryRefreshAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        if (state is not { IsEvaluationDue: true, Start: { Scoring: { } scoring } start })
            return state;
        if (await calls.FindComparisonAsync(state, cancellationToken) is not { } found)
            return null;

        // A running cleanup could release these weights as those of an earlier round.
        await cleanup.CompleteAsync();
        var owner = RoundCleanup.Owner(state.Spec!.Name);
        var next = start with
        {
            Scoring = scoring with { Compared = found.Weights },
            WithoutNew = found.WithoutNew,
        };
        if (next.ComparedFiles() is [_, ..] weights)
            await references.AddAsync(owner, weights, cancellationToken);

        var unneeded = start
            .PackageFiles()
            .Except([.. next.PackageFiles(), .. state.Bases])
            .ToList();
        if (unneeded.Count > 0)
            await references.RemoveAsync(owner, unneeded, cancellationToken);

        return state with
        {
            Start = next,
            Comparison = found.Comparison,
        };
    }
}
