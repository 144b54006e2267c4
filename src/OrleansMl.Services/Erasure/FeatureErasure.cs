using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security;
using OrleansMl.Services.Erasure.Steps;
using OrleansMl.Services.Features;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Erasure;

/// <summary>Publishes feature views again from their rewritten datasets and topics.</summary>
internal sealed class FeatureErasure(
    IGrainFactory grains,
    IArtifactReferences references,
    IProjects projects,
    TimeProvider time
) : IErasureStep
{
    private IFeatureSnapshotGrain Snapshots =>
        grains.GetGrain<IFeatureSnapshotGrain>(IFeatureSnapshotGrain.Key);

    public ErasurePhase Phase => ErasurePhase.Features;

    public async Task RunAsync(ErasurePass pass, CancellationToken cancellationToken)
    {
        var attempt = pass.Attempt;
        var mentions = pass.Mentions;
        foreach (
            var view in (await Snapshots.GetAsync()).Views.Where(view =>
                view.Facts is not null && attempt.Includes(view.Name)
            )
        )
        {
            var contains =
                mentions.Claim("feature", view.Id)
                || attempt
                    .ValuesInQuotes(view.Name)
                    .OccursIn(JsonSerializer.Serialize(view.Facts, ContractsJson.Options));

            // A view that was published during this erasure may have read its rows before they were rewritten.
            var builtAt = view.ErasedAt
                ?? (
                    view.Facts!.At < attempt.State.Receipt.RequestedAt
                        ? view.Facts.At
                        : DateTimeOffset.MinValue
                );
            if (
                contains
                || attempt.HasRead($"data/{view.Table}", builtAt)
                || attempt.HasRead($"topic/{view.Topic}", builtAt)
            )
            {
                mentions.ClaimOther("feature", view.Id);
                await attempt.EraseAsync(
                    new("features", view.Id, "the values computed from erased rows"),
                    () => RepublishAsync(view, cancellationToken)
                );
            }
        }
    }

    private async Task RepublishAsync(PublishedView view, CancellationToken cancellationToken)
    {
        // A file of an older format is written again, and serves until then.
        await Snapshots.PublishAsync([view with { Format = 0 }]);
        var task = await AwaitedWork.DoAsync(
            grains.GetGrain<IWorkGrain>(
                projects.QualifyLike(view.Name, $"features-{Guid.NewGuid():N}")
            ),
            PublishWork.SpecOf([view.Name]),
            time,
            cancellationToken
        );
        if (
            (await Snapshots.GetAsync()).Views.FirstOrDefault(other => other.Id == view.Id)
            is not { } published
        )
            return;
        if (!published.HasCurrentFile())
            throw new ConflictException(
                $"The view could not be published again, so fix or delete it. {published.Facts?.Error ?? task.Error}"
            );

        // The table's version number is unchanged, so its holder still references the earlier files.
        var holder = PublishWork.HolderOf(view.Id, published.Table);
        var files = await references.ListAsync(holder, cancellationToken);
        await references.RemoveAsync(
            holder,
            [.. files.Select(file => file.Artifact).Except(published.GetFiles())],
            cancellationToken
        );
        if (view.Table != published.Table)
            await references.ReleaseAsync(
                PublishWork.HolderOf(view.Id, view.Table),
                cancellationToken
            );

        await Snapshots.PublishAsync([published with { ErasedAt = time.GetUtcNow() }]);
    }
}
