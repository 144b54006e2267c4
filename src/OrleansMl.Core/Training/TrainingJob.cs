using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.Increments;
using OrleansMl.Core.Training.Jobs;

namespace OrleansMl.Core.Training;

/// <summary>Trains a model: one attempt of a run, one slot's part of it, or a search trial.</summary>
public sealed record TrainingJob : DatasetJob, IProduces<TrainingOutcome>
{
    /// <summary>The run's configuration, YAML, already validated once on the way in.</summary>
    public required string Config { get; init; }

    /// <summary>See <see cref="Contracts.Training.TrainingRunSpec.OriginalConfig"/>.</summary>
    public string? OriginalConfig { get; init; }

    /// <summary>For a private dataset: the complete manifest, only for loading the rows. <see cref="DatasetJob.Dataset"/> is then the public view.</summary>
    public DatasetManifest? PrivateRows { get; init; }

    /// <summary>See <see cref="TrainingConfig.NoisyRows"/>.</summary>
    public long? NoisyRows { get; init; }

    /// <summary>A checkpoint file to resume from.</summary>
    public string? ResumeFrom { get; init; }

    /// <summary>This slot's partition of the rows in distributed training.</summary>
    public TrainingPart Part { get; init; } = TrainingPart.Whole;

    /// <summary>The earlier version or the imported graph that training starts from; null to train from scratch.</summary>
    public StartInput? Start { get; init; }

    /// <summary>The rows of <see cref="TrainingConfig.OpenRows"/>; null if it is not set.</summary>
    public OpenRowsInput? OpenRows { get; init; }

    /// <summary>The counts of completed cross-validation folds at which training checkpoints and pauses.</summary>
    public IReadOnlyList<int> Pauses { get; init; } = [];

    /// <summary>Whether to compute only cross-validation scores, without a final model.</summary>
    public bool CrossValidationOnly { get; init; }

    /// <summary>Whether this is a search trial. Trials skip the leakage checks, which the search's final model gets.</summary>
    public bool IsTrial { get; init; }

    /// <summary>For a trial whose shards are a sample of the dataset: the rows of each split in them. The statistics stay those of all rows.</summary>
    public IReadOnlyList<long>? SampledRows { get; init; }

    /// <summary>The cross-validation pauses without a checkpoint once this rival clearly leads; null scores every fold.</summary>
    public PruningBaseline? Rival { get; init; }

    /// <summary>The training time accumulated up to the resumed checkpoint.</summary>
    public double TrainingSecondsBefore { get; init; }

    /// <summary>See <see cref="DefaultsRevisions"/>.</summary>
    public int DefaultsRevision { get; init; } = DefaultsRevisions.Current;

    /// <summary>See <see cref="Contracts.Training.TrainingRunSpec.KeepsNumericIds"/>.</summary>
    public bool KeepsNumericIds { get; init; }

    /// <summary>Returns <see cref="Config"/> with what was decided at submission.</summary>
    /// <param name="open">Opens the files of <see cref="DatasetJob.Encoders"/>.</param>
    public TrainingConfig GetConfig(Func<string, Stream>? open = null) =>
        StoredConfigs.Get(Config) with
        {
            DefaultsRevision = DefaultsRevision,
            KeepsNumericIds = KeepsNumericIds,
            NoisyRows = NoisyRows,
            Encoders = [.. Encoders.Select(file => file with { Open = open })],
        };

    /// <summary>Whether to run the diagnostics, if the plan allows them. They never change the model.</summary>
    public bool Diagnoses { get; init; } = true;

    /// <summary>Whether to leave out the leakage checks, because nobody reads the model's warnings.</summary>
    public bool SkipsLeakageScan { get; init; }

    /// <summary>Whether to fit a handful of rows first.</summary>
    public bool ChecksSanity { get; init; }

    /// <summary>See <see cref="Contracts.Training.TrainingRunSpec.EventsBefore"/>.</summary>
    public long? EventsBefore { get; init; }

    /// <summary>Streams some columns of the rows that were added after a dataset version; of all rows for null.</summary>
    public IEnumerable<DatasetBatch> ReadRowsSince(
        IDatasetReader reader,
        IReadOnlyList<string> columns,
        int? version
    ) =>
        version is { } since
            ? Dataset
                .AddedAfter(since)
                .SelectMany(range => range.Read(reader, ShardPaths, Dataset.Schema, columns))
            : ShardPaths.SelectMany(path => reader.ReadShard(path, Dataset.Schema, columns));
}
