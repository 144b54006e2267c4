using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Federated.Publishing;
using OrleansMl.Federated.Submission;

namespace OrleansMl.Federated.Packaging;

/// <summary>Publishes a job's versions to its devices, with the graphs that they have already downloaded for training.</summary>
internal sealed class JobPublication(IGrainFactory grains, FederatedSpec spec, PreparedModel start)
{
    private const int MaxLinkedJobs = 8;

    /// <summary>Publishes the start version, unless it is another model's or the job has replaced its outputs.</summary>
    public Task PublishStartAsync(CancellationToken cancellationToken) =>
        start is { Package.HasNewOutputs: false, Start: { } version }
        && version.Name == spec.Model.RegisterAs
            ? PublishAsync(version, start.Base, examples: null, cancellationToken)
            : Task.CompletedTask;

    /// <param name="examples">See <see cref="DeviceVersionFiles.Examples"/>.</param>
    public async Task PublishAsync(
        ModelVersionId version,
        ArtifactId weights,
        double? examples,
        CancellationToken cancellationToken
    )
    {
        // The weights of a clustered job hold several models.
        if (start.Package is not { } package || spec.Model.Clusters > 1)
            return;

        var work = new DeviceWork
        {
            Epochs = spec.Work.Epochs,
            Steps = spec.Work.Steps,
            Batch = spec.Work.Batch,
            LearningRate = spec.Work.LearningRate,
            MaxExamples = spec.Work.MaxExamples,
        };
        var files = new DeviceVersionFiles(
            start.Describe(spec.Work),
            new DeviceFile { Sha256 = weights, Bytes = start.BaseBytes },
            package.Files,
            work
        )
        {
            Examples = examples,
            TrainedBy =
                version == start.Start
                    ? []
                    : [spec.Name, .. await FindEarlierJobsAsync(cancellationToken)],
        };
        await grains
            .GetGrain<IDeviceVersionGrain>($"{version}")
            .AddJobAsync(spec.Name, spec.Cohort, files, cancellationToken);
    }

    /// <summary>Returns the jobs that trained the start version, if they had the same personal tensors as this one.</summary>
    private async Task<IEnumerable<string>> FindEarlierJobsAsync(
        CancellationToken cancellationToken
    )
    {
        if (start.Start is null)
            return [];

        var parent = await grains
            .GetGrain<IDeviceVersionGrain>($"{start.Start}")
            .GetAsync(cancellationToken);
        return
            parent.Files is { TrainedBy: { } jobs } files
            && files.Model.Graph?.Manifest == start.Package!.Manifest
            && NamesOf(files.Model).SequenceEqual(NamesOf(start.Model), StringComparer.Ordinal)
            ? jobs.Take(MaxLinkedJobs - 1)
            : [];

        static IEnumerable<string> NamesOf(DevicePlanModel model) =>
            model.Tensors.Select(tensor => tensor.Name);
    }
}
