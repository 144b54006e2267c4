using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Increments;

namespace OrleansMl.Services.Training;

/// <summary>Rewrites a configuration where it depends on the version that <c>start_from</c> names.</summary>
internal sealed class StartConfigs(IGrainFactory grains, TrainingStarts starts)
{
    /// <summary>
    /// Returns the YAML to run: that of a first training if an optional start does not exist yet, or that of an update with its start's
    /// model type.
    /// </summary>
    public async Task<string> ResolveAsync(
        TrainingConfig config,
        CancellationToken cancellationToken
    )
    {
        if (config.StartFrom is not { } start)
            return config.Source;

        var parts = start.Model.Split('@');
        var model = grains.GetGrain<IModelGrain>(parts[0]);
        if (
            await model.ResolveAsync(parts.Length > 1 ? parts[1] : "", cancellationToken)
            is not { } number
        )
            return start is { IfThere: false, Fallback: null }
                ? config.Source
                : FirstTraining.Of(config);

        if (
            config.Rows is not TrainingRowScope.New
            || await model.GetVersionAsync(number, cancellationToken) is not { } version
            || TrainedVersion.Of(version).Config is not { } earlier
        )
            return config.Source;

        var inherits = InheritedModelType.AppliesTo(config);
        if (
            earlier.Members.Count > 1
            && (inherits || config.Members.Count > 0)
            && !await starts.HasMemberPlansAsync(version, cancellationToken)
        )
            return InheritedModelType.Retrain(config, earlier);
        return inherits ? InheritedModelType.Apply(config, earlier) : config.Source;
    }
}
