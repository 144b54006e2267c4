using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Services.Events;
using OrleansMl.Services.Learners;
using OrleansMl.Services.Serving.Pipelines;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>Finds the earlier model versions that a dependent needs because it cannot follow its reference.</summary>
internal sealed class HeldVersions(
    SubscriptionVersions subscriptions,
    PipelinePlans pipelines,
    LearnerVersions learners
)
{
    public Task<List<int>> ListAsync(ResourceUsage usage, ClusterScan scan) =>
        scan.OnceAsync<List<int>>($"held {usage.User.Description} {usage.Target}", async () =>
            usage.Definition switch
            {
                ConsumerGroupSnapshot { Learner: not null } learner =>
                [
                    .. from needed in await learners.ListNeededAsync(learner, scan.Token)
                    where needed.Name == usage.Name
                    select needed.Version,
                ],
                ConsumerGroupSnapshot group => await subscriptions.FindCurrentAsync(
                    group,
                    scan.Token
                )
                    is { Stays: true } choice
                    ? [choice.Used]
                    : [],
                ModelVersionSnapshot pipeline => await ListStepsAsync(
                    usage,
                    pipeline.Id,
                    scan.Token
                ),
                _ => [],
            }
        );

    private async Task<List<int>> ListStepsAsync(
        ResourceUsage usage,
        ModelVersionId pipeline,
        CancellationToken cancellationToken
    )
    {
        if (await pipelines.PrepareAsync(pipeline, cancellationToken) is not { Steps: { } steps })
            return [];

        return
        [
            .. from each in await steps.ListAsync(cancellationToken)
            where each.Step.Model == usage.Name && each.Choice.Stays
            select each.Choice.Used,
        ];
    }
}
