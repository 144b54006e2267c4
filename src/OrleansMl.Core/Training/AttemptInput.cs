using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Training;

/// <summary>An engine's input for one training attempt.</summary>
public sealed record AttemptInput
{
    /// <summary>The run's configuration, YAML, already validated once on the way in.</summary>
    public required string Config { get; init; }

    /// <summary>The dataset version.</summary>
    public required DatasetManifest Dataset { get; init; }

    /// <summary>For a private dataset: the complete manifest, only for loading the rows. <see cref="Dataset"/> is then the public view.</summary>
    public DatasetManifest? PrivateRows { get; init; }

    /// <summary>Local paths of the manifest's shards, in their order.</summary>
    public required IReadOnlyList<string> ShardPaths { get; init; }

    /// <summary>Local paths of the manifest's image packs.</summary>
    public IReadOnlyList<LocalImagePack> ImagePacks { get; init; } = [];

    /// <summary>An analysis of a trained model to run instead of a training; null for a training.</summary>
    public AnalysisInput? Analysis { get; init; }

    /// <summary>A checkpoint file to resume from.</summary>
    public string? ResumeFrom { get; init; }

    /// <summary>This slot's partition of the rows in distributed training.</summary>
    public TrainingPart Part { get; init; } = TrainingPart.Whole;

    /// <summary>The base version for fine-tuning; null to train from scratch.</summary>
    public StartInput? Start { get; init; }

    /// <summary>The pretrained encoders of the model's inputs.</summary>
    public IReadOnlyList<EncoderFile> Encoders { get; init; } = [];

    /// <summary>The folder in which a silo's workers share the outputs of frozen encoders; null disables the cache.</summary>
    public string? EmbeddingCacheDirectory { get; init; }

    /// <summary>The size limit of that folder.</summary>
    public long EmbeddingCacheBytes { get; init; }

    /// <summary>The counts of completed cross-validation folds at which training checkpoints and pauses.</summary>
    public IReadOnlyList<int> Pauses { get; init; } = [];

    /// <summary>Whether to compute only cross-validation scores, without a final model.</summary>
    public bool JudgesOnly { get; init; }

    /// <summary>Whether this is a search trial. Trials skip the leakage checks, which the search's final model gets.</summary>
    public bool IsTrial { get; init; }

    /// <summary>The cross-validation pauses without a checkpoint once this rival clearly leads; null scores every fold.</summary>
    public FoldRival? Rival { get; init; }

    /// <summary>The training time accumulated up to the resumed checkpoint.</summary>
    public double TrainingSecondsBefore { get; init; }

    /// <summary>A folder for checkpoints and results; the engine owns what it puts there until it reports it.</summary>
    public required string ScratchDirectory { get; init; }

    /// <summary><c>cpu:0</c>, <c>cuda:1</c>, …</summary>
    public required string Device { get; init; }

    /// <summary>Threads for tensor operations; part of what makes a run repeatable.</summary>
    public int Threads { get; init; } = 1;

    /// <summary>Threads for work whose result does not depend on the thread count.</summary>
    public int Cores { get; init; } = 1;

    /// <summary>The resident bytes that the worker may use; larger tables are streamed from disk. Null: the memory of the process.</summary>
    public long? MemoryLimitBytes { get; init; }

    /// <summary>Whether to derive unset values from the dataset instead of using the defaults of release 0.1.0.</summary>
    public bool DataDecides { get; init; } = true;

    /// <summary>
    /// Whether the run uses the defaults of release 0.4.0: optimizer settings for small tables, the detection of free text, and TF-IDF.
    /// False for a run that an earlier release submitted.
    /// </summary>
    public bool UsesRevisedDefaults { get; init; } = true;

    /// <summary>See <see cref="Contracts.Training.TrainingRunSpec.UsesTextVocabulary"/>.</summary>
    public bool UsesTextVocabulary { get; init; } = true;

    /// <summary>Parses <see cref="Config"/>, with the defaults that the run was submitted with.</summary>
    /// <param name="open">Opens the files of <see cref="Encoders"/>.</param>
    public TrainingConfig ParseConfig(Func<string, Stream>? open = null) =>
        TrainingConfigParser.Parse(Config) with
        {
            UsesRevisedDefaults = UsesRevisedDefaults,
            UsesTextVocabulary = UsesTextVocabulary,
            Encoders = [.. Encoders.Select(file => file with { Open = open })],
        };

    /// <summary>Whether to run the diagnostics, if the plan allows them. They never change the model.</summary>
    public bool Diagnoses { get; init; } = true;

    /// <summary>Whether to fit a handful of rows first.</summary>
    public bool ChecksSanity { get; init; }

    /// <summary>The screening to run instead of a training; <see cref="Config"/> is then not read.</summary>
    public ScreeningJob? Screening { get; init; }

    /// <summary>The device files to derive from <see cref="Start"/> instead of a training; <see cref="Config"/> is then not read.</summary>
    public PackageJob? Package { get; init; }
}
