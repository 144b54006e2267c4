using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Configuration.Times;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Search;

/// <summary>A hyperparameter search's objective and budget.</summary>
public sealed record SearchDocument : IUsesResources
{
    private const int MaxTrials = 1_000;

    /// <summary>The training configuration, including the ranges to tune.</summary>
    [Key(
        "The training configuration to tune. To tune a setting, give it a range such as { from: 4, to: 64, scale: log } or a list of options such as { choices: [...] }. Alternatively, omit this key and set 'dataset' and 'targets'.",
        Unset = "the search tunes the main hyperparameters of boosted trees, extra trees, linear models, kernel models and networks"
    )]
    [Form(typeof(SearchSpaceRule))]
    public SearchSpace? Training { get; init; }

    /// <summary>The training dataset, if no configuration is given.</summary>
    [Key(
        "The dataset to train on. Applies only when no training configuration is given.",
        Unset = "the training configuration's dataset"
    )]
    [Text(
        "a dataset name, optionally with a version: churn, churn@3 or churn@latest",
        112,
        "^[a-z0-9][a-z0-9._-]{0,99}(@([1-9][0-9]{0,8}|latest))?$"
    )]
    public string? Dataset { get; init; }

    /// <summary>The target columns, if no configuration is given.</summary>
    [Key(
        "The columns to predict. Applies only when no training configuration is given.",
        Unset = "the training configuration's outputs"
    )]
    [Text("a column name", 200)]
    [Count(1, 16)]
    public IReadOnlyList<string> Targets { get; init; } = [];

    /// <summary>The time column, without a configuration.</summary>
    [Key(
        "The time column. Each trial is validated on rows that are later than its training rows. Applies only when no training configuration is given.",
        Unset = "the dataset's time column. If there is none, the search looks for a suitable date column. A column is suitable if rows that are close in time have similar targets"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Time { get; init; }

    /// <summary>When the labels became known, without a configuration.</summary>
    [Key(
        "When the labels became known, and what a missing one means. Applies only when no training configuration is given.",
        Unset = "none"
    )]
    public OutcomesConfig? Outcomes { get; init; }

    /// <summary>The group column, without a configuration.</summary>
    [Key(
        "A column that groups related rows, such as a customer ID. All rows of a group stay in the same fold. The column is not used as a feature. Applies only when no training configuration is given.",
        Unset = "the dataset's group column"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Group { get; init; }

    /// <summary>The columns that are not inputs, without a configuration.</summary>
    [Key(
        "Columns to exclude from the inputs. Applies only when no training configuration is given.",
        Unset = "none"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    [Count(0, 10_000)]
    public IReadOnlyList<string> Except { get; init; } = [];

    /// <summary>The model families that an automatic search leaves out.</summary>
    [Key(
        "Model families to leave out: trees, extra_trees, linear, kernel or network. Applies only when no training configuration is given.",
        Unset = "none"
    )]
    [Text("a model family", 50)]
    [Count(0, 5)]
    public IReadOnlyList<string> ExcludeModels { get; init; } = [];

    /// <summary>The frozen encoders, without a configuration.</summary>
    [Key(
        "Frozen pretrained encoders: one for the image-file columns, one for the free-text columns, or both. Applies only when no training configuration is given.",
        Unset = "none"
    )]
    [Text(ConfigTexts.Encoder, ConfigTexts.EncoderLength, ConfigTexts.EncoderPattern)]
    [Count(0, 2)]
    public IReadOnlyList<string> Encoders { get; init; } = [];

    /// <summary>The feature views, without a configuration.</summary>
    [Key(
        "Feature views to add to the rows with a point-in-time join. Applies only when no training configuration is given.",
        Unset = "none"
    )]
    [Form(typeof(ShortListRule), typeof(FeatureSelection), 1, TrainingSetDocument.MaxViews)]
    public IReadOnlyList<FeatureSelection> Features { get; init; } = [];

    /// <summary>The decision threshold, without a configuration.</summary>
    [Key(
        "The decision threshold for a target with two classes, either fixed or tuned on out-of-fold predictions. Applies only if there is no training configuration.",
        Unset = "0.5"
    )]
    [Form(typeof(ThresholdRule))]
    public ThresholdConfig? Threshold { get; init; }

    /// <summary>The positive class, without a configuration.</summary>
    [Key(
        "The positive class when the target is a category with two classes. Applies only when no training configuration is given.",
        Unset = "the class named 'true', 'yes' or '1' if there is one; otherwise the rarer class"
    )]
    [Text("a label", 1_000)]
    public string? PositiveClass { get; init; }

    /// <summary>The model name under which the best result is registered.</summary>
    [Key(
        "The model name under which the best result is registered.",
        Unset = "the training configuration's model, or a name derived from the dataset and target"
    )]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string? Model { get; init; }

    /// <inheritdoc cref="TrainingConfig.TrustInputs"/>
    [Key("With 'targets': passed to the training configurations.", Unset = "none")]
    [Count(0, 10_000)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string> TrustInputs { get; init; } = [];

    /// <inheritdoc cref="TrainingConfig.RowClass"/>
    [Key(
        "Set by TrainAsync, and passed to the final model's training configuration.",
        Unset = "none"
    )]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string? RowClass { get; init; }

    /// <summary>The time budget, including the final training run.</summary>
    [Key("Total time budget, including the final training.", Unset = "5m")]
    [Form(typeof(DurationRule))]
    public TimeSpan Budget { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The maximum number of trials.</summary>
    [Key("Maximum number of trials.")]
    [Range(1, MaxTrials)]
    public int Trials { get; init; } = MaxTrials;

    /// <summary>The size of the sample that the trials run on.</summary>
    [Key(
        "Run the trials on a random sample of at most this many rows. The final model is trained on all rows.",
        Unset = "all rows, unless the table is too large for the time budget or for a worker's memory"
    )]
    [Range(CrossValidationConfig.MinSampleRows, int.MaxValue)]
    public int? SampleRows { get; init; }

    /// <summary>The sampling algorithm.</summary>
    [Key("Sampling algorithm: tpe (Tree-structured Parzen Estimator) or random.")]
    public SearchMethod Method { get; init; }

    /// <summary>Whether trials are pruned.</summary>
    [Key(
        "Prune trials: score each trial on one fold first, and continue only the best third of the trials (asynchronous successive halving). By default, halving is off for tables with fewer than 5,000 rows. If you omit this key for such a table, a trial is pruned as soon as it is clearly worse than an earlier trial on the same folds.",
        Unset = "true for 5,000 rows or more"
    )]
    public bool? Halving { get; init; }

    /// <summary>The metrics to optimize. With several, the results mark the Pareto-optimal trials.</summary>
    [Key(
        "The metrics to optimize. If you list several metrics, they are weighted equally. The results then also mark the Pareto-optimal trials.",
        Unset = "log_loss; rmse for regression; loss for several outputs; the primary metric of a named task"
    )]
    [Text("a metric", 100, "^[A-Za-z0-9_]+$")]
    [Count(1, 5)]
    public IReadOnlyList<string> Optimize { get; init; } = [];

    /// <summary>Serving constraints that a model must meet.</summary>
    [Key(
        "Limits that a model must meet in the serving engine, such as latency_p99 <= 1ms or size <= 10MB.",
        Unset = "none"
    )]
    [Text(
        "a constraint such as latency_p99 <= 1ms or size <= 10MB",
        60,
        "^(latency_p99 *<= *[0-9.]+ *ms|size *<= *[0-9.]+ *(kB|MB|GB))$"
    )]
    [Count(1, 2)]
    public IReadOnlyList<string> Constraints { get; init; } = [];

    /// <summary>The maximum number of models in the final ensemble.</summary>
    [Key("Maximum number of models averaged in the final ensemble; 1 uses only the best model.")]
    [Range(1, 16)]
    public int Ensemble { get; init; } = 5;

    /// <summary>The maximum number of concurrent trials.</summary>
    [Key(
        "Maximum number of concurrent trials.",
        Unset = "the number of compute slots plus spare CPU cores"
    )]
    [Range(1, 64)]
    public int? Parallel { get; init; }

    /// <summary>Whether the best configurations of earlier searches are tried first.</summary>
    [Key(
        "Warm-start from the best configurations of earlier searches on similar datasets. Applies only when no training configuration is given."
    )]
    public bool WarmStart { get; init; } = true;

    /// <summary>The seed of the sampler.</summary>
    [Key("The random seed. Searches with the same seed sample the same trials.")]
    [Range(0, int.MaxValue)]
    public long Seed { get; init; } = 42;

    /// <summary>The resolved encoders, once the search has begun.</summary>
    internal IReadOnlyList<EncoderFile> EncoderFiles { get; init; } = [];

    /// <summary>See <see cref="Contracts.Training.TrainingRunSpec.KeepsNumericIds"/>.</summary>
    internal bool KeepsNumericIds { get; init; }

    /// <summary>See <see cref="DefaultsRevisions"/>.</summary>
    internal int DefaultsRevision { get; init; } = DefaultsRevisions.Current;

    internal WorkerMemory Memory { get; init; } = WorkerMemory.Unlimited;

    /// <summary>Returns the distinct references to encoders, including those among a space's choices.</summary>
    internal IEnumerable<string> ListEncoders() =>
        (
            Training is { } space
                ? SearchSubject.ConfigsOf(space).SelectMany(config => config.EncoderReferences)
                : Encoders
        ).Distinct();

    /// <summary>Returns the document with the encoders that a search has pinned, but without their files.</summary>
    internal SearchDocument WithEncoders(IReadOnlyList<Contracts.Training.PinnedEncoder>? pinned) =>
        this with
        {
            EncoderFiles = [.. (pinned ?? []).Select(encoder => new EncoderFile(encoder, ""))],
        };

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        var dataset = DatasetReference.Parse(SearchSubject.DatasetOf(this)).Name;
        var encoders = ListEncoders()
            .Select(encoder => ResourceUse.Read(ResourceKind.Model, encoder));
        if (Training is { } space)
        {
            var config = SearchSubject.ConfigOf(space);
            return (config with { Model = Model ?? config.Model }).GetUses().Concat(encoders);
        }

        return
        [
            ResourceUse.Store(
                ResourceKind.Model,
                Model ?? TrainingTemplate.ModelName(dataset, Targets[0])
            ),
            ResourceUse.Read(ResourceKind.Dataset, dataset),
            .. encoders,
            .. Features.Select(selection =>
                ResourceUse.Read(ResourceKind.FeatureView, selection.View)
            ),
        ];
    }
}
