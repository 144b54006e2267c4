using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Core.Models;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Learners.Control;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Stores;
using OrleansMl.Learners.Versions;
using OrleansMl.Services.Events;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Learners.Ranges;

/// <summary>Dependencies shared by this silo's key ranges.</summary>
internal sealed record RangeServices(
    IKeyStore Store,
    IEventLog Log,
    IConsumerGroups Groups,
    EventSignals Signals,
    ModelPredictor Models,
    ModelRoutes Routes,
    ModelSignatures Signatures,
    IModelSource Versions,
    IPredictionJson Json,
    IProjects Projects,
    IQualityStore Quality,
    IClusterUpgrade Upgrade,
    IGrainFactory Grains,
    IOptions<EventConsumerOptions> Options,
    IHostApplicationLifetime Lifetime,
    TimeProvider Time,
    ILogger<KeyRange> Logger
)
{
    /// <summary>Returns the version that a learner's reference stands for now; null for a detector.</summary>
    /// <exception cref="NotFoundException">No such model or version.</exception>
    public async ValueTask<int?> ResolveAsync(
        LearnerSpec spec,
        CancellationToken cancellationToken
    ) =>
        spec.Model is null
            ? null
            : VersionReferences
                .Resolve((await Routes.GetAsync(spec.Model, cancellationToken)).Model, spec.Version)
                .Version;

    /// <summary>Binds the version that keys were learned for; null if it is gone or does not fit the definition.</summary>
    public async Task<LearnerBinding?> TryBindAsync(
        LearnerSpec spec,
        BaseVersion? baseVersion,
        CancellationToken cancellationToken
    )
    {
        if (baseVersion is null || baseVersion.Version.Name != spec.Model)
            return null;

        var model = await Versions.FindAsync(spec.Model, cancellationToken);
        if (
            model?.IsServable(baseVersion.Version.Version) is not true
            || $"{(await Versions.FindVersionAsync(baseVersion.Version, cancellationToken))?.Onnx}"
                != baseVersion.File
        )
            return null;

        try
        {
            return await LearnerBinding.CreateAsync(
                spec,
                baseVersion.Version.Version,
                Signatures,
                cancellationToken
            );
        }
        catch (Exception error) when (error is InvalidInputException or NotFoundException)
        {
            return null;
        }
    }

    public async Task<bool> HasLogLinkAsync(
        SharedModel model,
        CancellationToken cancellationToken
    ) =>
        LearnerSettings.HasLogLink(
            await Versions.FindVersionAsync(model.Version, cancellationToken),
            model.Output.Column
        );

    /// <summary>Returns a new base version for a version.</summary>
    public async Task<BaseVersion> DescribeAsync(
        SharedModel model,
        VersionHistory history,
        CancellationToken cancellationToken
    ) =>
        new()
        {
            Id = history.NextId,
            Version = model.Version,
            File = $"{(await Versions.FindVersionAsync(model.Version, cancellationToken))?.Onnx}",
            Layout = history.AddLayout(model.Terms.Names),
            HasLogLink = await HasLogLinkAsync(model, cancellationToken),
            UsesFeatures = model.Signature.Inputs.Any(input => input.Feature is not null),
        };
}
