using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Security;
using OrleansMl.Services.Features;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Training.Data;

/// <summary>Finds and publishes the views that serve another table than the one that a training would join.</summary>
internal sealed class ReplacedTables(IGrainFactory grains, IProjects projects, TimeProvider time)
{
    /// <summary>Checks whether a view's dataset has rows that neither its file nor the silos' buffered events have.</summary>
    public async Task<bool> IsReplacedAsync(PublishedView view, CancellationToken cancellationToken)
    {
        if (view is not { Dataset: { } name, IsPinned: false, Table.Version: var published })
            return false;

        var grain = grains.GetGrain<IDatasetGrain>(name);
        if (await grain.GetAsync(cancellationToken) is not { } dataset)
            return false;
        if (view.Topic is not { } topic || dataset.LatestVersion <= published)
            return dataset.LatestVersion != published;

        // A join appends the topic's events, so the latest version may hide the import before it.
        foreach (var version in dataset.Versions.Where(version => version > published))
        {
            if (
                await grain.DescribeVersionAsync(version, cancellationToken) is { } later
                && later.Source != TopicTables.SourceOf(topic)
            )
                return true;
        }
        return false;
    }

    /// <summary>Returns once those of a model's views, and of their sources, are published. A failure stays the view's own error.</summary>
    /// <param name="views">As <c>name@version</c>.</param>
    public async Task PublishAsync(
        string model,
        IReadOnlyList<string> views,
        CancellationToken cancellationToken
    )
    {
        if (views.Count == 0)
            return;

        var snapshot = await grains
            .GetGrain<IFeatureSnapshotGrain>(IFeatureSnapshotGrain.Key)
            .GetAsync();
        HashSet<string> due = [];
        foreach (var id in views)
        {
            var view = Find(id);
            while (view is { Dataset: null, Of: { } source })
                view = Find(source);

            // Another project's view is published by that project.
            if (
                view is not null
                && projects.OwnerOf(view.Name) == projects.OwnerOf(model)
                && await IsReplacedAsync(view, cancellationToken)
            )
                due.Add(view.Name);
        }

        if (due.Count > 0)
            await AwaitedWork.DoAsync(
                grains.GetGrain<IWorkGrain>(
                    projects.QualifyLike(model, $"features-{Guid.NewGuid():N}")
                ),
                PublishWork.SpecOf(due),
                time,
                cancellationToken
            );

        PublishedView? Find(string id) => snapshot.Views.FirstOrDefault(view => view.Id == id);
    }
}
