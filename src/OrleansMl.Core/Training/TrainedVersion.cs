using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Families;

namespace OrleansMl.Core.Training;

/// <summary>What a model version's stored configuration says about its training. Nothing else parses that configuration.</summary>
public sealed class TrainedVersion
{
    private readonly ModelVersionSnapshot _version;

    private TrainedVersion(ModelVersionSnapshot version, TrainingConfig? config)
    {
        _version = version;
        Config = config;
    }

    /// <summary>The configuration; null for an imported version, and if this release cannot read it.</summary>
    public TrainingConfig? Config { get; }

    /// <summary>The family that the configuration names; null without one.</summary>
    public ModelFamily? Family => Config?.Family;

    /// <summary>The configured outputs; empty without a configuration.</summary>
    public IReadOnlyList<OutputFeatureConfig> Outputs => Config?.Outputs ?? [];

    /// <summary>The columns that weighted the training rows.</summary>
    public IReadOnlyList<string> SampleWeights =>
        [.. Outputs.Select(output => output.SampleWeight).OfType<string>()];

    /// <summary>Whether it was trained with <c>rows: new</c>, and has a judged fit.</summary>
    public bool IsUpdate => _version.Judged is not null && Config?.Rows is TrainingRowScope.New;

    /// <summary>Whether it learned from the events of a topic.</summary>
    public bool IsOnline => Config?.Online is not null;

    /// <summary>Whether it averages several models.</summary>
    public bool IsEnsemble => Config?.Members.Count > 1;

    /// <summary>Reads a version. Its configuration is parsed only once for each snapshot.</summary>
    public static TrainedVersion Of(ModelVersionSnapshot version)
    {
        ArgumentNullException.ThrowIfNull(version);
        return new(version, ConfigOf(version.Lineage));
    }

    /// <summary>Returns <see cref="Config"/> for a version that is not registered yet.</summary>
    internal static TrainingConfig? ConfigOf(ModelLineage lineage) =>
        StoredConfigs.Find(lineage.Config);

    /// <summary>Returns the configuration of a version that has one.</summary>
    /// <exception cref="InvalidInputException">This release cannot read it.</exception>
    public TrainingConfig RequireConfig() => Config ?? StoredConfigs.Get(_version.Lineage.Config!);
}
