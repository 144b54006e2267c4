using OrleansMl.Core.Events;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Learners.Lifecycle;

/// <summary>The learners that correct a model. They are purged with it.</summary>
internal sealed class ModelLearners(IConsumerGroups groups) : ModelAttachment
{
    private const string Note = "Purging the model also deletes the learners that correct it.";

    public override async Task<ResourceDescription> DescribeAsync(
        ResourceDescription description,
        string model,
        ClusterScan scan
    ) =>
        (await ListAsync(model, scan.Token)).Any()
            ? description with
            {
                Notes = [.. description.Notes, Note],
            }
            : description;

    public override async Task PurgeModelAsync(string model, CancellationToken cancellationToken)
    {
        foreach (var learner in await ListAsync(model, cancellationToken))
            await groups.DeleteAsync(learner, cancellationToken);
    }

    private async Task<IEnumerable<GroupId>> ListAsync(
        string model,
        CancellationToken cancellationToken
    ) =>
        from each in await groups.ListAsync(topic: null, cancellationToken)
        where each.Learner?.Model == model
        select new GroupId(each.Topic, each.Group);
}
