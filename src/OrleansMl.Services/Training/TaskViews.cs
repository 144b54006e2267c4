using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Events;
using OrleansMl.Core.Features;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Features;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Training;

/// <summary>Provides the <see cref="TaskView"/> of a configuration that is being submitted.</summary>
public sealed class TaskViews(
    IGrainFactory grains,
    IProjects projects,
    TimeProvider time,
    IEventLog? events = null
)
{
    /// <summary>Returns the YAML as a submission would pin it, and changes nothing.</summary>
    internal async Task<string> PreviewAsync(
        TrainingConfig config,
        CancellationToken cancellationToken
    )
    {
        if (await FindAsync(config, cancellationToken) is not var (view, saved, _))
            return config.Source;

        return view.Pin(config, saved?.Version ?? 1);
    }

    /// <summary>Saves the view, publishes it with the newest rows and events, and returns the YAML with the view's version.</summary>
    /// <param name="requireValid">Throws if the configuration would be rejected, which must leave nothing behind.</param>
    internal async Task<string> PinAsync(
        TrainingConfig config,
        string by,
        Func<TrainingConfig, Task> requireValid,
        CancellationToken cancellationToken
    )
    {
        if (await FindAsync(config, cancellationToken) is not var (view, saved, dataset))
            return config.Source;

        if (view.Define is { } define && (saved is null || !HasDefinition(saved, define, dataset)))
        {
            await requireValid(config);
            if (view.Topic is { } topic && events is not null)
                await events.EnsureTopicAsync(topic, TopicSpec.Default, cancellationToken);

            saved = await grains
                .GetGrain<IFeatureViewGrain>(view.Name)
                .SaveAsync(define(dataset), by, cancellationToken);
        }

        // Another project's view is published by that project.
        if (projects.OwnerOf(view.Name) == projects.OwnerOf(config.Model))
            await PublishAsync(saved!, cancellationToken);

        return view.Pin(config, saved!.Version);
    }

    private static bool HasDefinition(
        FeatureViewSnapshot saved,
        Func<DatasetManifest, string> define,
        DatasetManifest dataset
    ) =>
        FeatureViewDocument.TryParse(define(dataset), out var wanted, out _)
        && wanted.Meaning == FeatureViewDocument.Parse(saved.Document).Meaning;

    private async Task<(
        TaskView View,
        FeatureViewSnapshot? Saved,
        DatasetManifest Dataset
    )?> FindAsync(TrainingConfig config, CancellationToken cancellationToken)
    {
        // Planning reports a missing dataset.
        if (
            config.Task?.Views?.Of(config) is not { } view
            || await grains
                .GetGrain<IDatasetGrain>(config.Dataset.Name)
                .DescribeVersionAsync(config.Dataset.Version, cancellationToken)
                is not { } dataset
        )
            return null;

        int? version =
            view.Define is null
            && view.Reference.Split('@') is [_, var number]
            && int.TryParse(number, CultureInfo.InvariantCulture, out var named)
                ? named
                : null;
        var saved = await grains
            .GetGrain<IFeatureViewGrain>(view.Name)
            .GetAsync(version, cancellationToken);
        if (saved is null)
            return view.Define is null
                ? throw new NotFoundException(
                    $"{view.Path}: feature view {view.Reference} was not found. Create it, or remove this setting."
                )
                : (view, null, dataset);

        var required = view.Define is null ? view.Features : view.Features.Take(1);
        if (
            required.Except(saved.Features.Select(feature => feature.Name)).FirstOrDefault() is
            { } missing
        )
            throw new InvalidInputException(
                $"{view.Path}: the existing feature view {saved.Name}@{saved.Version} has no feature '{missing}'. Name another view, or another model."
            );

        return (view, saved, dataset);
    }

    private async Task PublishAsync(FeatureViewSnapshot view, CancellationToken cancellationToken)
    {
        var task = await AwaitedWork.DoAsync(
            grains.GetGrain<IWorkGrain>(
                projects.QualifyLike(view.Name, $"features-{Guid.NewGuid():N}")
            ),
            PublishWork.SpecOf([view.Name]),
            time,
            cancellationToken
        );

        var published = (
            await grains
                .GetGrain<IFeatureViewGrain>(view.Name)
                .GetAsync(view.Version, cancellationToken)
        )?.Published;
        if (task.Phase is not WorkPhase.Succeeded || published is { Error: not null })
            throw new ConflictException(
                $"The feature view {view.Name}@{view.Version} could not be published. {published?.Error ?? task.Error}"
            );
    }
}
