using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Erasure;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Erasure.Steps;

namespace OrleansMl.Services.Erasure;

/// <summary>Deletes the reports, tasks, scoring jobs and runs that contain a value or were computed from erased rows.</summary>
internal sealed class ResultErasure(
    IDatabaseSearch database,
    IGrainFactory grains,
    IDeletions deletions
) : IErasureStep
{
    public ErasurePhase Phase => ErasurePhase.Results;

    public async Task RunAsync(ErasurePass pass, CancellationToken cancellationToken)
    {
        var attempt = pass.Attempt;
        var mentions = pass.Mentions;
        foreach (var task in mentions.Tasks)
            await EraseAsync(attempt, mentions, task, cancellationToken);

        foreach (
            var version in (await database.ListKeysAsync("model-report", cancellationToken)).Where(
                attempt.Includes
            )
        )
        {
            var grain = grains.GetGrain<IModelReportGrain>(version);
            var reports = await grain.ListAsync(cancellationToken);
            if (
                mentions.Claim("report", version)
                || reports.Any(report =>
                    attempt.HasRead($"data/{report.Dataset}", report.CreatedAt)
                    || attempt.HasRead($"data/{report.TrainingDataset}", report.CreatedAt)
                )
            )
            {
                mentions.ClaimOther("report", version);
                await attempt.EraseAsync(new("report", version, "the whole report"), () =>
                    grain.DeleteAsync(cancellationToken)
                );
            }
        }
    }

    private async Task EraseAsync(
        ErasureAttempt attempt,
        Mentions mentions,
        StoredTask task,
        CancellationToken cancellationToken
    )
    {
        var (kind, id) = task.Resource;
        var contains = mentions.Claim(kind, id);
        contains |= task.Source is not null && mentions.ClaimOther(kind, id);
        if (!contains && task.Source is null)
            return;

        if (task.Destination is { } destination)
            attempt.OutOfReach.Add(
                $"The scoring results in {ScoringDestinations.Describe(destination)}."
            );

        // A scoring job is stopped, because it resumes by row position and the positions have changed.
        var isJob = kind is DeletionKinds.Job;
        var reason = contains ? "contains a value" : $"read {task.Source}";
        if (!task.HasEnded && !isJob)
        {
            attempt.Report(
                new(
                    kind,
                    id,
                    $"{reason} and is still running; apply the erasure again when it has ended"
                )
            );
            return;
        }

        var belongsToModel = kind is DeletionKinds.Run && mentions.RunsOfModels.Contains(id);
        if (!belongsToModel && (contains || task.KeepsRows))
            await attempt.EraseAsync(new(kind, id, $"the whole {kind}, which {reason}"), () =>
                deletions.DeleteAsync(
                    task.Resource,
                    new() { Purge = true, Force = isJob },
                    attempt.State.Receipt.RequestedBy,
                    cancellationToken
                )
            );
    }
}
