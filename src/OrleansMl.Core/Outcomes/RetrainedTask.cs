using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Core.Training.Versions;

namespace OrleansMl.Core.Outcomes;

/// <summary>What continuous training needs to know of a version that it can update.</summary>
public sealed class RetrainedTask
{
    private RetrainedTask(ModelVersionSnapshot version, TrainingConfig config, LiveTask live)
    {
        Version = version;
        Config = config;
        Live = live;
    }

    public ModelVersionSnapshot Version { get; }

    public TrainingConfig Config { get; }

    public LiveTask Live { get; }

    /// <summary>The column that the version predicts.</summary>
    public string Label => Config.Outputs[0].Column;

    /// <summary>The columns that weight a row in training, and that no input holds.</summary>
    public IEnumerable<string> Weights =>
        new[] { Config.Outputs[0].SampleWeight, Config.Outputs[0].Exposure }
            .OfType<string>()
            .Except(Inputs);

    public IEnumerable<string> Inputs =>
        TrainedColumns
            .SignatureOf(Version)
            .Inputs.Select(input => input.Column ?? input.Name)
            .Where(column => !IsRule || column != RetrainingPolicy.RuleColumn);

    /// <inheritdoc cref="ModelLineage.IsRule"/>
    public bool IsRule => Version.Lineage.IsRule;

    /// <summary>Whether the version came in a bundle, and was trained on rows that this cluster does not have.</summary>
    public bool IsImported => Version.Lineage is { Bundle: not null, IsRule: false };

    /// <summary>What the wrong decisions of a binary model cost; null if that is not set.</summary>
    public (double FalsePositive, double FalseNegative)? Costs =>
        IsBinary
        && Config.Outputs[0].Threshold is { } threshold
        && (threshold.FalsePositiveCost ?? threshold.FalseNegativeCost) is not null
            ? (threshold.FalsePositiveCost ?? 1, threshold.FalseNegativeCost ?? 1)
            : null;

    /// <summary>The inputs and the label.</summary>
    public IEnumerable<string> Columns => Inputs.Append(Label);

    public bool IsClassifier => Live.Evaluator is ClassificationEvaluator;

    public bool IsBinary => Config.Outputs[0].Type is FeatureType.Binary;

    /// <summary>
    /// Whether open rows alone can update the version, which needs the correction of trees or of a linear model. The configuration of an
    /// update does not show that a network is linear, but its lineage names open rows only if it could learn them.
    /// </summary>
    public bool LearnsOpenRows =>
        Version.Lineage.OpenRows is not null || Config.Family.MayLearnOpenRows(Config);

    public IReadOnlyList<string> Classes =>
        Version.Signature.ClassLabels is [_, ..] named ? named
        : IsRule && !IsBinary ? []
        : ["false", "true"];

    /// <summary>Checks whether outcomes can update a version.</summary>
    public static bool CanUpdate(ModelVersionSnapshot version) =>
        Read(version) is { } task && FindObstacle(task) is null;

    /// <exception cref="InvalidInputException">Outcomes cannot update the version. The message says why.</exception>
    public static RetrainedTask Of(ModelVersionSnapshot version)
    {
        var task = Read(version)
            ?? throw Reject(
                "it was not trained on a dataset, here or in the cluster of its bundle"
            );
        return FindObstacle(task) is { } obstacle ? throw Reject(obstacle) : task;

        InvalidInputException Reject(string reason) =>
            new(
                $"Continuous training needs a classifier or a regression of one column of a table. {version.Id} cannot be updated from its outcomes, because {reason}."
            );
    }

    /// <summary>Checks whether the model could learn rows that were held back for a cause. A binary one cannot gain a class.</summary>
    public bool CanLearn(string? cause) => !(IsBinary && cause is HoldReason.UnknownLabels);

    /// <summary>Returns a label as the model spells it, or as it is if it matches no class.</summary>
    public string? SpellLabel(OutcomeRow row) =>
        row.Truth?.AsText() is { } text && IsClassifier
            ? row.Prediction.Value.MatchClass(text)
            : row.Truth?.AsNumber()?.ToString("R", CultureInfo.InvariantCulture);

    private static RetrainedTask? Read(ModelVersionSnapshot version) =>
        version.Lineage is { Dataset: not null } or { IsRule: true } or { Bundle: not null }
        && TrainedVersion.Of(version).Config is { } config
            ? new(version, config, new LiveTask(version))
            : null;

    private static string? FindObstacle(RetrainedTask task)
    {
        var version = task.Version;
        if (
            task.Config.Outputs
                is not [{ Type: FeatureType.Binary or FeatureType.Category or FeatureType.Number }]
            || task.Live.Unsupported is not null
        )
            return "it predicts several outputs, or neither a class nor a number";
        if (version.Lineage.Privacy is not null)
            return "it was trained with differential privacy, which stored requests would undo";
        if (VersionKinds.LearnedOutsideDataset(version))
            return "it has learned from events or devices, whose rows no dataset has";
        if (
            version.Signature.Inputs.FirstOrDefault(input =>
                input.Kind is ColumnKind.Image or ColumnKind.ImageFile or ColumnKind.Tensor
            ) is
            { } large
        )
            return $"its input '{large.Name}' is an image or a tensor, which is not stored";
        return task.Columns.FirstOrDefault(OutcomeColumns.IsOwn) is { } reserved
            ? $"it uses the column '{reserved}', whose name is reserved"
            : null;
    }
}
