using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Architectures.Categories;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Configuration.Times;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Work;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>A validated training configuration, not yet checked against a dataset. Created by <see cref="TrainingConfigParser"/>.</summary>
public sealed record TrainingConfig : IUsesResources
{
    /// <summary>The display name.</summary>
    [Key("A display name for the run.", Unset = "the model's name")]
    [Text("a string of 1 to 200 characters", 200)]
    public string Name
    {
        get => field ?? Model;
        init;
    }

    /// <summary>Model that the version is registered under.</summary>
    [Key("The name under which the trained model is registered.")]
    [Text(DocumentTexts.Resource, ResourceName.MaxLength, DocumentTexts.ResourcePattern)]
    public required string Model { get; init; }

    /// <summary>The training dataset.</summary>
    [Key(
        "The training dataset. By default, the run uses the dataset's latest version at the time of submission."
    )]
    [Text(
        "a dataset name, optionally with a version: fashion, fashion@3 or fashion@latest",
        ResourceName.MaxLength + 12,
        "^[a-z0-9][a-z0-9._-]{0,99}(@([1-9][0-9]{0,8}|latest))?$"
    )]
    public required DatasetReference Dataset { get; init; }

    /// <summary>The timestamp column for point-in-time joins and for the age of labels.</summary>
    [Key(
        "The dataset column with each row's timestamp. The point-in-time join uses it to look up features that change over time, training to find the rows whose labels are still arriving, cross-validation to order its folds, and a recommender to order events. Unless you list it as an input, the model reads only its cycles, such as the weekday.",
        Unset = "none"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Time { get; init; }

    /// <summary>When the labels became known; null if the table does not say.</summary>
    [Key(
        "When the labels became known, what a missing one means, and whether an extreme one is real.",
        Unset = "none"
    )]
    public OutcomesConfig? Outcomes { get; init; }

    /// <summary>The feature store features to join to the rows.</summary>
    [Key("Features to add as extra input columns, using a point-in-time join.", Unset = "none")]
    [Form(typeof(ShortListRule), typeof(FeatureSelection), 1, TrainingSetDocument.MaxViews)]
    public IReadOnlyList<FeatureSelection> Features { get; init; } = [];

    /// <summary>The input features: <see cref="Inputs"/>, or all columns but <see cref="InputsExcept"/>.</summary>
    [Key(
        "The model's inputs: every suitable column, or an explicit list.",
        Unset = "required, except for a recommender"
    )]
    [Form(typeof(InputsRule))]
    public InputsConfig InputFeatures { get; init; } = new() { Except = null };

    /// <summary>The output features; at least one.</summary>
    [Key("What the model predicts.", Name = "output_features")]
    [Count(1, 16)]
    public required IReadOnlyList<OutputFeatureConfig> Outputs { get; init; }

    /// <summary>The model type.</summary>
    [Key(
        "The model type: a neural network (linear if it has no hidden layers), boosted trees, or an ensemble that averages several models. With 'auto', a run gets trees, or a linear model if that predicts a sample of the rows better by using their free text."
    )]
    public ModelType ModelType { get; init; }

    /// <summary>The family that the keys select. The defaults may still turn a network into a linear model.</summary>
    public ModelFamily Family => ModelFamily.Of(this);

    /// <summary>Whether the submission has yet to replace <c>model_type: auto</c>. Until then, the configuration counts as one of trees.</summary>
    public bool ChoosesModelType { get; init; }

    /// <summary>Gradient boosting settings.</summary>
    [Key(
        "Hyperparameters of boosted trees, for model_type: trees. Without any but monotone_constraints, a first training chooses them by validation; otherwise the defaults below apply."
    )]
    public TreesConfig Trees { get; init; } = new();

    /// <summary>The models of an ensemble.</summary>
    [Key("The models whose predictions are averaged, for model_type: ensemble.", Unset = "none")]
    [Count(1, MemberConfig.MaxMembers)]
    public IReadOnlyList<MemberConfig> Members { get; init; } = [];

    /// <summary>How encoded inputs are combined.</summary>
    [Key("How the encoded inputs are combined.")]
    public CombinerConfig Combiner { get; init; } = new();

    /// <summary>Training loop settings.</summary>
    [Key("How to train.")]
    public TrainerConfig Trainer { get; init; } = new();

    /// <summary>The differential privacy to train with; null: none.</summary>
    [Key("Trains with differential privacy (DP-SGD). Required for a private dataset.")]
    public Privacy.PrivacyConfig? Privacy { get; init; }

    /// <summary>Cross-validation settings; null to evaluate on held-out rows.</summary>
    [Key(
        "Cross-validation for small datasets: each fold is scored by a model trained on the other folds. If this key is omitted, the model is evaluated on the dataset's held-out rows instead."
    )]
    [Form(typeof(ShorthandMappingRule), typeof(CrossValidationConfig))]
    public CrossValidationConfig? CrossValidation { get; init; }

    /// <summary>Whether the run gets no <see cref="Models.IndependentScores"/>.</summary>
    [Key(
        "Accept the scores of a random split although the target depends on a date or an entity. Set it if the model will predict for the periods or entities that it was trained on."
    )]
    public bool TrustSplit { get; init; }

    /// <summary>The inputs that are never taken for leaks.</summary>
    [Key(
        "Columns that are known at prediction time, although they look as if they were set with the outcome. TrainAsync, backtests and continuous training then keep them as inputs.",
        Unset = "none"
    )]
    [Count(0, 10_000)]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public IReadOnlyList<string> TrustInputs { get; init; } = [];

    /// <summary>Checkpoint frequency and retention.</summary>
    [Key("When checkpoints are saved.")]
    public CheckpointConfig Checkpoints { get; init; } = new();

    /// <summary>Where to train.</summary>
    [Key("Where to train.")]
    public ComputeConfig Compute { get; init; } = new();

    /// <summary>The base version for fine-tuning; null to train from scratch.</summary>
    [Key("A model version to fine-tune. If omitted, training starts from scratch.")]
    [Form(typeof(ShorthandMappingRule), typeof(StartConfig))]
    public StartConfig? StartFrom { get; init; }

    /// <summary>The low-rank adapters to train; null: the weights themselves are trained.</summary>
    [Key(
        "For an imported model or a pretrained encoder: train low-rank adapters (LoRA) on its matrix products instead of the weights. The final layer is trained in full. The adapters are merged into the weights for serving."
    )]
    [Form(typeof(ShorthandMappingRule), typeof(LoraConfig))]
    public LoraConfig? Lora { get; init; }

    /// <summary>The training rows to use.</summary>
    [Key(
        "The rows to train on: all rows, or only new ones. A row is new if it was added after the dataset version that the 'start_from' model was trained on."
    )]
    public TrainingRowScope Rows { get; init; }

    /// <summary>The dataset version whose rows only an update's correction learns; null if there is none.</summary>
    [Key(
        "For an update: a dataset version with the newest rows, oldest first, whose labels are still provisional. Only the correction of trees and linear models learns them, and the next update replaces it. Continuous training sets this key.",
        Unset = "none"
    )]
    [Text(
        "a dataset name with a version: orders-open@3",
        ResourceName.MaxLength + 12,
        "^[a-z0-9][a-z0-9._-]{0,99}@[1-9][0-9]{0,8}$"
    )]
    public DatasetReference? OpenRows { get; init; }

    /// <summary>Whether the served model also learns the rows that scored it; null to decide by the kind of run.</summary>
    [Key(
        "Score one fit on held-out rows, and serve a second fit that has learned them too. With 'rows: new', false continues the earlier training instead, by more trees or gradient steps.",
        Unset = "true for trees that choose their own size, which never learn a given test split; with 'half_life'; and with 'rows: new' for trees, linear models, ensembles and networks on tables that set no gradient descent options; otherwise false"
    )]
    public bool? Refit { get; init; }

    /// <summary>The number of newer rows that halves a row's weight; null to weight all rows equally.</summary>
    [Key(
        "Weights the rows of a full retraining by age: a row counts half as much for each time that this many rows are newer. Rows are ordered by the dataset's time column, or else as they were imported. For trees and linear models.",
        Unset = "all rows count equally"
    )]
    [Range(1, 1_000_000_000)]
    public int? HalfLife { get; init; }

    /// <summary>The number of old rows to replay with the new ones; null to choose automatically.</summary>
    [Key(
        "The number of old rows to mix in with the new ones, to prevent forgetting. The sample includes every class.",
        Unset = "between 5,000 and 200,000, depending on the number of new rows; no rows are replayed if consolidation or distillation is used"
    )]
    [Range(0, 10_000_000)]
    public int? Replay { get; init; }

    /// <summary>The strength of elastic weight consolidation; 0 disables it.</summary>
    [Key(
        "Strength of elastic weight consolidation (EWC). EWC reduces forgetting by penalizing changes to weights that were important in earlier training. A value of 0 disables consolidation."
    )]
    [Range(0, 1_000_000_000)]
    public double Consolidation { get; init; }

    /// <summary>The weight of the distillation loss against the base version, relative to the label loss.</summary>
    [Key(
        "The weight of the knowledge distillation loss, relative to the loss on the labels. The teacher is the model in 'start_from'. A value of 0 disables distillation."
    )]
    [Range(0, 1_000)]
    public double Distillation { get; init; }

    /// <summary>Online learning settings; null to train on the dataset's rows.</summary>
    [Key(
        "Enables online learning: the model trains on a topic's events in order. In this mode, the dataset provides only the scaling statistics and the classes. If this key is omitted, the model is trained on the dataset's rows."
    )]
    public OnlineConfig? Online { get; init; }

    /// <summary>Data-parallel training settings; null to use one slot.</summary>
    [Key(
        "Enables data-parallel training across several compute slots. Each slot trains on a shard of the rows. If omitted, training uses one slot."
    )]
    [Form(typeof(ShorthandMappingRule), typeof(WorkersConfig))]
    public WorkersConfig? Workers { get; init; }

    /// <summary>The conditions for moving an alias; null to move none.</summary>
    [Key(
        "Moves an alias, such as 'champion', to the newly trained version if that version passes your rules. If omitted, no alias moves."
    )]
    public PromotionConfig? Promotion { get; init; }

    /// <summary>The fingerprint of the application's class; null if the rows have none.</summary>
    [Key(
        "Set by TrainAsync to a fingerprint of the application's class. The version then replaces the served one only through POST /api/v1/runs/{id}/promote.",
        Unset = "none"
    )]
    [Text(DocumentTexts.Resource, ResourceName.MaxLength, DocumentTexts.ResourcePattern)]
    public string? RowClass { get; init; }

    /// <summary>The source YAML.</summary>
    public string Source { get; init; } = "";

    /// <summary>The input features: at least one, or empty until planning if <see cref="InputsExcept"/> is set.</summary>
    public IReadOnlyList<InputFeatureConfig> Inputs => InputFeatures.Listed;

    /// <summary>If not null, the planner uses all usable columns as inputs, except these and the targets.</summary>
    public IReadOnlyList<string>? InputsExcept => InputFeatures.Except;

    /// <summary>The distinct references to pretrained encoders.</summary>
    public IEnumerable<string> EncoderReferences =>
        Inputs.Select(input => input.Encoder.Model).OfType<string>().Union(InputFeatures.Encoders);

    /// <summary>The resolved encoders. Whoever plans the configuration sets them, and keeps their files available meanwhile.</summary>
    public IReadOnlyList<EncoderFile> Encoders { get; init; } = [];

    /// <summary>The noise multiplier of the private run that this configuration describes, so that planning it again need not calibrate.</summary>
    internal double? CalibratedNoise { get; init; }

    /// <summary>The result of <see cref="Privacy.NoisyRowCount"/> for a private run on a dataset that is not private. Submission draws it.</summary>
    public long? NoisyRows { get; init; }

    /// <summary>Whether a pretrained encoder is fine-tuned, in full or with LoRA.</summary>
    public bool TrainsEncoders => Inputs.Any(TrainsEncoder);

    /// <summary>See <see cref="DefaultsRevisions"/>.</summary>
    public int DefaultsRevision { get; init; } = DefaultsRevisions.Current;

    /// <summary>
    /// Whether default trees choose their size, an ordering time contributes only its cycles, folds follow <see cref="Time"/>, and young
    /// labels are left out. Without these, the run trains what the previous release would.
    /// </summary>
    public bool HasCurrentDefaults => DefaultsRevision >= DefaultsRevisions.Current;

    /// <summary>See <see cref="Contracts.Training.TrainingRunSpec.KeepsNumericIds"/>.</summary>
    public bool KeepsNumericIds { get; init; }

    /// <summary>Fits a TF-IDF input to the training rows. Null where the rows are not at hand.</summary>
    public Func<
        InputFeatureConfig,
        Architectures.TextTransform,
        Architectures.TextTransform
    >? FitText { get; init; }

    /// <summary>Counts the values of a column in the training rows. Null where the rows are not at hand.</summary>
    public Func<ValueCounter, IReadOnlyDictionary<string, long>>? CountValues { get; init; }

    /// <summary>Whether the defaults may count values in the rows. No privacy guarantee would cover that, and early checkpoints would not fit.</summary>
    internal bool CountsVocabularies =>
        DefaultsRevision >= DefaultsRevisions.CountedVocabularies && Privacy is null;

    /// <summary>For an update: the dataset version that its start version was trained on. Planning sets it.</summary>
    internal int? UpdatesSince { get; init; }

    /// <summary>Whether it was derived for a member of an ensemble.</summary>
    internal bool IsMember { get; init; }

    /// <summary>See <see cref="TrainingPlan.TreeShapes"/>. Planning sets it.</summary>
    internal IReadOnlyList<TreesConfig> TreeShapes { get; init; } = [];

    /// <summary>See <see cref="TrainingPlan.SecondFit"/>. Planning sets it.</summary>
    internal SecondFit SecondFit { get; init; }

    /// <summary>Whether planning has found the run to be an update.</summary>
    internal bool IsUpdate => this is { Refit: true, Rows: TrainingRowScope.New };

    /// <summary>Whether it, or a member of its ensemble, is a kernel model.</summary>
    public bool HasKernel =>
        Combiner.Kind is CombinerKind.Kernel
        || Members.Any(member => member.Combiner.Kind is CombinerKind.Kernel);

    /// <summary>The keys in it that apply only to an imported graph.</summary>
    public IEnumerable<string> GraphKeys =>
        Places.Keys.Where(key =>
            key is "lora" or "start_from.cut" or "start_from.pooling"
            || GraphTrainerKeys.Any(own => key.EndsWith(own, StringComparison.Ordinal))
        );

    /// <summary>The trainer's keys that apply only to imported graphs and trainable encoders.</summary>
    internal static IReadOnlyList<string> GraphTrainerKeys { get; } =
    ["trainer.precision", "trainer.frozen_weights", "trainer.gradient_checkpointing"];

    /// <summary>Whether the loss is computed inside an imported graph.</summary>
    internal bool HasObjective => Task is GraphTask;

    /// <summary>The named task of the outputs; null if they have none.</summary>
    internal TaskDescriptor? Task =>
        Outputs
            .Select(output => TaskRegistry.Find(output.Type))
            .FirstOrDefault(task => task is not null);

    /// <summary>Whether it learns a class or a number from each row of a table whose labels may be inspected.</summary>
    internal bool LearnsTableLabels =>
        this is { Online: null, Privacy: null }
        && Outputs.All(output =>
            output.Type
                is FeatureType.Binary
                    or FeatureType.Category
                    or FeatureType.Ordinal
                    or FeatureType.Number
        );

    /// <summary>Whether training is self-supervised.</summary>
    internal bool LearnsRepresentation =>
        Outputs.Any(output => output.Type is FeatureType.Representation);

    /// <summary>The YAML location of each key by path, for errors found later against the dataset.</summary>
    internal IReadOnlyDictionary<string, (int Line, int Column)> Places { get; init; } =
        new Dictionary<string, (int, int)>();

    /// <summary>Checks whether a key is set explicitly in the YAML, even to its default.</summary>
    internal bool HasKey(string path) => Places.ContainsKey(path);

    /// <summary>Returns whether an input's encoder is fine-tuned. With <c>lora</c>, that is the default.</summary>
    internal bool TrainsEncoder(InputFeatureConfig input) =>
        input.Encoder.Kind is EncoderKind.Pretrained
        && (
            input.Encoder.Trainable
            || (
                Lora is not null
                && !HasKey($"input_features[{Inputs.ToList().IndexOf(input)}].encoder.trainable")
            )
        );

    /// <summary>Returns an input's pretrained encoder; null if it has none, or if that was not resolved.</summary>
    public EncoderFile? EncoderOf(InputFeatureConfig input) => FindEncoder(input.Encoder.Model);

    /// <summary>Returns the resolved encoder that a reference or an exact version names, or null.</summary>
    internal EncoderFile? FindEncoder(string? reference) =>
        Encoders.FirstOrDefault(file =>
            file.Encoder.Reference == reference || $"{file.Encoder.Version}" == reference
        );

    /// <summary>Returns the accelerator to request from the pool, as far as the keys show it: <c>cpu</c> if no part of the model can use a GPU.</summary>
    public string ChooseAccelerator() =>
        (HasNetwork() && Trainer.Optimizer.Kind is not OptimizerKind.Newton)
        || (PrefersGpuForEncoders() && EncoderReferences.Any())
            ? Compute.Accelerator
            : Accelerators.Cpu;

    /// <summary>Returns whether the model, or a member of its ensemble, is a network.</summary>
    public bool HasNetwork() => Family.HasNetwork(this);

    /// <summary>Returns whether frozen encoders alone justify a GPU slot. Trees would keep it idle for long, so they must ask for it.</summary>
    public bool PrefersGpuForEncoders() => HasNetwork() || Compute.Accelerator == Accelerators.Cuda;

    /// <summary>Creates the immutable run spec for an exact dataset version, which the caller resolved from <see cref="Dataset"/>.</summary>
    /// <exception cref="InvalidInputException">The version is not one that the configuration names.</exception>
    public TrainingRunSpec ToSpec(DatasetVersionId dataset)
    {
        if (
            Features.Count == 0
            && dataset.Name != GetJoinedDatasetName()
            && (
                dataset.Name != Dataset.Name
                || (Dataset.Version is { } version && version != dataset.Version)
            )
        )
            throw new InvalidInputException(
                $"the configuration '{Name}' trains on {Dataset}, but the dataset {dataset} was given."
            );
        return new TrainingRunSpec
        {
            // Nobody would promote a later run of the stored configuration.
            Config = RowClass is null ? Source : FirstTraining.Without(Source, "row_class"),
            RowClass = RowClass,
            Name = Name,
            Model = Model,
            Dataset = dataset,
            OpenRows = OpenRows is { Version: { } open } ? new(OpenRows.Name, open) : null,
            Accelerator = ChooseAccelerator(),
            MaxAttempts = Compute.MaxAttempts,
            PromotionRules = Promotion?.When ?? [],
            PromotionAlias = Promotion?.Alias ?? "champion",
            KeepCheckpoints = Checkpoints.Keep,
            RequiredLabels = Compute.Labels,
            DefaultsRevision = DefaultsRevision,
            KeepsNumericIds = KeepsNumericIds,
            Workers = Workers?.Count ?? 1,
            Topic = Online?.Topic,
        };
    }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        yield return ResourceUse.Store(ResourceKind.Model, Model);
        yield return ResourceUse.Read(ResourceKind.Dataset, Dataset.Name);
        if (OpenRows is not null)
            yield return ResourceUse.Read(ResourceKind.Dataset, OpenRows.Name);
        if (StartFrom is { } start)
            yield return ResourceUse.Read(ResourceKind.Model, start.Model) with
            {
                IsOptional = start.IfThere || start.Fallback is not null,
            };
        if (StartFrom?.Fallback is { } fallback)
            yield return ResourceUse.Read(ResourceKind.Model, fallback);
        foreach (var encoder in EncoderReferences)
            yield return ResourceUse.Read(ResourceKind.Model, encoder);
        if (Online is { } online)
            yield return ResourceUse.Read(ResourceKind.Topic, online.Topic);
        if (Features.Count > 0)
            yield return ResourceUse.Store(ResourceKind.Dataset, GetJoinedDatasetName());
        foreach (var selection in Features)
            yield return ResourceUse.Read(ResourceKind.FeatureView, selection.View);
        foreach (var use in Task?.Views?.Of(this).GetUses(this) ?? [])
            yield return use;
    }

    /// <summary>Returns the name of the dataset that receives the rows joined with <see cref="Features"/>, or with their learnable labels only.</summary>
    public string GetJoinedDatasetName() => JoinedDatasetOf(Model);

    internal static string JoinedDatasetOf(string model)
    {
        const string Suffix = "-rows";
        return model[..Math.Min(model.Length, ResourceName.MaxLength - Suffix.Length)] + Suffix;
    }
}
