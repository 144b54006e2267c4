using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Training.Forms;

/// <summary>The settings that a run trains with, including those that its configuration leaves open.</summary>
/// <param name="Config">The configuration; with its inputs and inferred keys if <paramref name="IsComplete"/>.</param>
/// <param name="Hyperparameters">The explicit settings, followed by the inferred ones and the main defaults.</param>
/// <param name="IsComplete">False if the inferred keys are unknown, because they depend on more than the dataset, or on other defaults.</param>
public sealed record RunSettings(
    TrainingConfig Config,
    IReadOnlyList<Hyperparameter> Hyperparameters,
    bool IsComplete
)
{
    private static readonly string[] OtherKeys =
    [
        "name",
        "model",
        "dataset",
        "time",
        "features",
        "input_features",
        "output_features",
        "model_type",
        "checkpoints",
        "compute",
        "promotion",
    ];

    /// <summary>The kind of model, in words.</summary>
    public string Family => FamilyNames.Of(Config);

    /// <summary>Returns a run's settings; null if its configuration cannot be parsed.</summary>
    /// <param name="spec">The run.</param>
    /// <param name="dataset">The version that it trains on; null if that no longer exists.</param>
    public static RunSettings? Of(TrainingRunSpec spec, DatasetManifest? dataset)
    {
        ArgumentNullException.ThrowIfNull(spec);
        if (StoredConfigs.Find(spec.Config) is not { } written)
            return null;

        written = written with
        {
            CalibratedNoise = spec.Privacy?.NoiseMultiplier,
            NoisyRows = spec.Privacy?.Rows,
            DefaultsRevision = spec.DefaultsRevision,
            KeepsNumericIds = spec.KeepsNumericIds,
            Encoders = [.. (spec.Encoders ?? []).Select(encoder => new EncoderFile(encoder, ""))],
        };

        // Planning a run of an unknown revision would show defaults that it did not have.
        var isKnown = DefaultsRevisions.IsKnown(spec.DefaultsRevision);
        var completed = dataset is not null && isKnown ? Complete(written, dataset) : null;
        var config = completed ?? written;
        var explicitKeys = Flatten(written)
            .Concat(FeatureSettingsOf(written))
            .Select(pair => pair.Key)
            .ToHashSet();
        var defaults =
            completed is not null || (isKnown && config.ModelType is ModelType.Trees)
                ? config
                    .Family.ListSettings(config)
                    .Select(setting =>
                        (
                            setting.Key,
                            Value: Convert.ToString(setting.Value, CultureInfo.InvariantCulture)!
                        )
                    )
                : [];
        return new RunSettings(
            config,
            [
                .. Flatten(config)
                    .Concat(FeatureSettingsOf(written))
                    .Concat(defaults)
                    .DistinctBy(pair => pair.Key)
                    .Select(pair => new Hyperparameter(
                        pair.Key,
                        pair.Value,
                        explicitKeys.Contains(pair.Key)
                    ))
                    .OrderByDescending(setting => setting.IsExplicit),
            ],
            completed is not null
        );
    }

    private static TrainingConfig? Complete(TrainingConfig config, DatasetManifest dataset) =>
        config is { StartFrom: null, Features.Count: 0, TrainsEncoders: false }
        && TrainingPlanner.TryPlan(config, dataset, out var plan, out _)
        && TrainingConfigParser.TryParse(
            CompletedConfiguration.Write(config, plan!),
            out var completed,
            out _
        )
            ? completed with
            {
                DefaultsRevision = config.DefaultsRevision,
            }
            : null;

    private static MappingNode RootOf(TrainingConfig config)
    {
        var limits = TrainingConfigLimits.Default;
        return (MappingNode)
            DocumentReader.Read(config.Source, limits, new DocumentParseContext(limits))!;
    }

    /// <summary>Returns the encoders, losses and other settings of single inputs and outputs, below the feature's name.</summary>
    private static IEnumerable<(string Key, string Value)> FeatureSettingsOf(
        TrainingConfig config
    ) =>
        from list in RootOf(config).Entries
        where list.Key.Text is "input_features" or "output_features"
        from feature in (list.Value as SequenceNode)?.Items.OfType<MappingNode>() ?? []
        from entry in feature.Entries
        where entry.Key.Text is not ("name" or "column" or "type")
        from setting in Flatten(
            $"{(feature.Find("name") as ScalarNode)?.Text}.{entry.Key.Text}",
            entry.Value
        )
        select setting;

    private static IEnumerable<(string Key, string Value)> Flatten(TrainingConfig config) =>
        RootOf(config)
            .Entries.Where(entry => !OtherKeys.Contains(entry.Key.Text))
            .SelectMany(entry => Flatten(entry.Key.Text, entry.Value));

    private static IEnumerable<(string Key, string Value)> Flatten(
        string path,
        DocumentNode node
    ) =>
        node switch
        {
            MappingNode mapping => mapping.Entries.SelectMany(entry =>
                Flatten($"{path}.{entry.Key.Text}", entry.Value)
            ),
            SequenceNode list when list.Items.Any(item => item is MappingNode) =>
                list.Items.SelectMany((item, index) => Flatten($"{path}[{index}]", item)),
            _ => [(path, DocumentWriter.Flow(node))],
        };
}
