using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures.Categories;
using OrleansMl.Core.Training.Architectures.Images;
using OrleansMl.Core.Training.Architectures.Kernels;
using OrleansMl.Core.Training.Architectures.Regression;
using OrleansMl.Core.Training.Architectures.SmallTables;
using OrleansMl.Core.Training.Architectures.Text;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Increments;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Chooses unset configuration values from the dataset's size and columns.</summary>
internal static class AutomaticSettings
{
    /// <summary>The maximum multiplications per data pass for fitting a linear model with the solver, which needs on the order of a hundred passes.</summary>
    private const long MaxSolvedWork = 250_000_000;

    /// <summary>The same for the vocabularies of a search, for which the solver stops at a looser tolerance.</summary>
    public const long MaxVocabularyWork = 1_000_000_000;

    /// <summary>The per-row overhead in addition to the inputs. It also bounds rows × outputs, which are held in memory.</summary>
    private const long MinWidth = 8;

    /// <summary>Keys that apply only to gradient descent. Setting one selects it.</summary>
    public static readonly string[] StepKeys =
    [
        "trainer.optimizer",
        "trainer.schedule",
        "trainer.epochs",
        "trainer.max_steps",
        "trainer.batch_size",
        "trainer.gradient_clipping",
        "trainer.early_stopping",
        "trainer.augmentation",
        "trainer.adversarial",
        "workers",
    ];

    /// <summary>Returns the completed configuration and the values chosen.</summary>
    public static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) Decide(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start = null
    )
    {
        if (config.ModelType is ModelType.Trees && start is null)
            return TreeDefaults.AppliesTo(config)
                ? (TreeDefaults.Apply(config, dataset), [])
                : RareClassDefaults.Apply(config, dataset);
        if (config.ModelType is not ModelType.Network)
            return
                config is { ModelType: ModelType.Trees, Rows: TrainingRowScope.New }
                && start is not null
                ? ReplayDefaults.Replay(config, dataset, start)
                : (config, []);
        var (shaped, shape) = config.LearnsRepresentation
            ? RepresentationKeys.Decide(config, dataset, start)
            : (config, []);
        var (decided, chosen) = DecideSteps(shaped, dataset, start);
        (decided, chosen) = ImageFileInputs.ApplyDefaults(decided, chosen, dataset);
        return (decided, [.. shape, .. chosen]);
    }

    private static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) DecideSteps(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start
    )
    {
        if (config.Online is not null)
            return Online(config);
        if (config.Privacy is not null)
            return Private(config, RowsOf(dataset, "train"));
        if (start is not null)
            return RefitRules.IsSolved(config, start)
                ? Solve(config, dataset)
                : WarmStart(config, dataset, start);
        if (IsSolved(config, dataset))
            return Solve(config, dataset);

        var (stepped, chosen) = Step(config, dataset);
        (stepped, chosen) = LinearProbeDefaults.Apply(stepped, chosen, RowsOf(dataset, "train"));
        return SmallTableDefaults.Apply(stepped, chosen, RowsOf(dataset, "train"));
    }

    private static (TrainingConfig, IReadOnlyList<ChosenKey>) WarmStart(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart start
    )
    {
        if (config.StartFrom?.Take is not StartPart.All)
            return Step(config, dataset);
        if (!NewTargets.AreIn(config, dataset, start))
            return config.Rows is TrainingRowScope.New
                ? Continue(config, dataset, start)
                : Step(config, dataset);

        // A new class starts from random weights and must outweigh the trained ones, which takes as many steps as a first training.
        var all = RowsOf(dataset, "train");
        var rows = all;
        List<ChosenKey> replay = [];
        if (config.Rows is TrainingRowScope.New)
        {
            (config, replay) = ReplayDefaults.Replay(config, dataset, start);
            rows = Math.Min(all, ReplayDefaults.RowsOfIncrement(config, dataset, start));
        }
        var (decided, chosen) = Step(
            config,
            dataset,
            rows,
            StepDefaults.NewClassRate(start.Plan, rows)
        );
        return (decided, [.. replay, .. chosen]);
    }

    /// <summary>Checks whether a network that is trained from scratch gets a solver instead of gradient descent.</summary>
    public static bool IsSolved(TrainingConfig config, DatasetManifest dataset) =>
        config.Trainer.Optimizer.Kind is OptimizerKind.Newton
        || config.Combiner.Kind is CombinerKind.Kernel
        || (
            IsLinear(config)
            && !StepKeys.Any(config.HasKey)
            && (
                config.Outputs.Any(output =>
                    output.Loss.VariancePower is not null || output.SampleWeight is not null
                )
                || IsSolvedAtAnySize(config)
                || WorkOf(config, dataset)
                    <= (TextDefaults.HasVocabulary(config) ? MaxVocabularyWork : MaxSolvedWork)
            )
        );

    /// <summary>Gradient descent stops several percent short of the solution on a table, and would train on every zero of a vocabulary.</summary>
    private static bool IsSolvedAtAnySize(TrainingConfig config) =>
        config.CountsVocabularies
        && (
            TextDefaults.HasVocabulary(config)
            || config.Inputs.All(input =>
                input.Type is not FeatureType.Image && config.EncoderOf(input) is null
            )
        );

    /// <summary>Returns a note if only its size keeps a linear model from being solved.</summary>
    public static IEnumerable<string> Notes(TrainingConfig config, DatasetManifest dataset)
    {
        if (
            config
                is {
                    ModelType: ModelType.Network,
                    CountsVocabularies: true,
                    Online: null,
                    Task: not TableTask,
                    TrainsEncoders: false
                }
            && IsLinear(config)
            && !StepKeys.Any(config.HasKey)
            && !IsSolved(config, dataset)
        )
            yield return $"The linear model is trained by gradient descent, because rows × inputs × classes exceed {MaxSolvedWork:N0}. Its loss can be several percent above that of the exact solution. For that solution, which takes longer, set trainer.optimizer.type: newton.";
    }

    /// <summary>Checks whether the model's scores are linear in its inputs.</summary>
    public static bool HasLinearScores(TrainingConfig config) =>
        config.Combiner.Hidden.Count == 0
        && config
            .Inputs.Select((input, i) => (input, i))
            .All(p =>
                p.input.Encoder.Kind
                    is EncoderKind.Passthrough
                        or EncoderKind.OneHot
                        or EncoderKind.Flatten
                        or EncoderKind.Pretrained
                || IsOpen(config, p.i)
            );

    /// <summary>Checks whether the model is linear and Newton's method can fit its losses from scratch.</summary>
    public static bool IsLinear(TrainingConfig config) =>
        HasLinearScores(config)
        && config.Outputs.All(output =>
            output.Loss.Kind
                is LossKind.CrossEntropy
                    or LossKind.BinaryCrossEntropy
                    or LossKind.MeanSquared
                    or LossKind.Poisson
                    or LossKind.Tweedie
        );

    private static (TrainingConfig, IReadOnlyList<ChosenKey>) Solve(
        TrainingConfig config,
        DatasetManifest dataset
    )
    {
        var newton = config.Trainer.Optimizer.Kind is OptimizerKind.Newton;
        var (inputs, chosen) = SpreadCategories(config);
        var optimizer = newton
            ? config.Trainer.Optimizer
            : new OptimizerConfig { Kind = OptimizerKind.Newton };
        if (!newton && config.Combiner.Kind is CombinerKind.Kernel)
            optimizer = optimizer with { Penalty = KernelPlanner.DefaultPenalty };
        // With more terms than rows, the best penalty varies a thousandfold between datasets.
        else if (
            TextDefaults.HasVocabulary(config)
            && config.Combiner.Kind is not CombinerKind.Kernel
            && !config.HasKey("trainer.optimizer.penalty")
        )
            optimizer = optimizer with { TunesPenalty = true };
        else if (!newton && TargetPrecision.NeedsExactFit(config, dataset))
            optimizer = optimizer with { Penalty = TargetPrecision.NegligiblePenalty };
        if (
            config.Combiner.Kind is not CombinerKind.Kernel
            && !config.HasKey("trainer.optimizer.penalty")
            && CategoryDefaults.WithRareValues(config, dataset) is [_, ..] rare
        )
            optimizer = optimizer with
            {
                CategoryPenalties = rare.ToDictionary(
                    input => input.Name,
                    _ => optimizer.Penalty,
                    StringComparer.Ordinal
                ),
            };
        if (!newton)
            chosen.Add(
                new ChosenKey(
                    "trainer.optimizer",
                    optimizer.TunesPenalty || optimizer.CategoryPenalties is not null
                        ? "{ type: newton }"
                        : $"{{ type: newton, penalty: {Write(optimizer.Penalty)} }}"
                )
            );
        return (
            config with
            {
                InputFeatures = new() { Listed = inputs, Except = null },
                Trainer = config.Trainer with { Optimizer = optimizer },
            },
            chosen
        );
    }

    private static (TrainingConfig, IReadOnlyList<ChosenKey>) Step(
        TrainingConfig config,
        DatasetManifest dataset
    ) =>
        Step(
            config,
            dataset,
            RowsOf(dataset, "train"),
            StepDefaults.LearningRate(RowsOf(dataset, "train"))
        );

    private static (TrainingConfig, IReadOnlyList<ChosenKey>) Step(
        TrainingConfig config,
        DatasetManifest dataset,
        long rows,
        double learningRate
    )
    {
        var chosen = new List<ChosenKey>();
        var trainer = config.Trainer;
        if (!config.HasKey("trainer.batch_size"))
        {
            trainer = trainer with
            {
                BatchSize = StepDefaults.BatchSize(rows, config.LearnsRepresentation),
            };
            chosen.Add(new ChosenKey("trainer.batch_size", Write(trainer.BatchSize)));
        }
        if (!config.HasKey("trainer.epochs"))
        {
            trainer = trainer with
            {
                Epochs = StepDefaults.Epochs(rows, trainer.BatchSize, config.LearnsRepresentation),
            };
            chosen.Add(new ChosenKey("trainer.epochs", Write(trainer.Epochs)));
            if (
                trainer.EarlyStopping is null
                && StepDefaults.EarlyStopping(
                    trainer.Epochs,
                    RowsOf(dataset, "validation"),
                    hasRareValues: CategoryDefaults.WithRareValues(config, dataset).Count > 0
                )
                    is { } stopping
            )
            {
                trainer = trainer with { EarlyStopping = stopping };
                chosen.Add(
                    new ChosenKey(
                        "trainer.early_stopping",
                        $"{{ metric: {stopping.Metric}, patience: {Write(stopping.Patience)} }}"
                    )
                );
            }
        }
        if (!config.HasKey("trainer.optimizer.learning_rate"))
        {
            // Averaging updates across slots permits a higher learning rate.
            var rate = learningRate * Math.Min(2, Math.Sqrt(config.Workers?.Count ?? 1));
            rate = Math.Round(rate, 5);
            trainer = trainer with { Optimizer = trainer.Optimizer with { LearningRate = rate } };
            chosen.Add(new ChosenKey("trainer.optimizer.learning_rate", Write(rate)));
        }
        return (config with { Trainer = trainer }, chosen);
    }

    /// <summary>One-hot encodes a linear model's categorical inputs, unless an encoder is configured.</summary>
    private static (List<InputFeatureConfig> Inputs, List<ChosenKey> Chosen) SpreadCategories(
        TrainingConfig config
    )
    {
        var chosen = new List<ChosenKey>();
        var inputs = config.Inputs.ToList();
        for (var i = 0; i < inputs.Count; i++)
        {
            if (!IsOpen(config, i))
                continue;
            inputs[i] = inputs[i] with
            {
                Encoder = new CategoryEncoder { Kind = EncoderKind.OneHot },
            };
            chosen.Add(new ChosenKey($"input_features[{i}].encoder", "{ type: one_hot }"));
        }
        return (inputs, chosen);
    }

    /// <summary>The noise of a private step is the same for any batch size, so batches are large and steps are few.</summary>
    private static (TrainingConfig, IReadOnlyList<ChosenKey>) Private(
        TrainingConfig config,
        long rows
    )
    {
        List<ChosenKey> chosen = [];
        if (config.StartFrom is null && IsLinear(config))
        {
            (var inputs, chosen) = SpreadCategories(config);
            config = config with
            {
                InputFeatures = new() { Listed = inputs, Except = null },
            };
        }

        var trainer = config.Trainer;
        if (!config.HasKey("trainer.batch_size"))
        {
            trainer = trainer with { BatchSize = StepDefaults.PrivateBatchSize(rows) };
            chosen.Add(new ChosenKey("trainer.batch_size", Write(trainer.BatchSize)));
        }
        if (!config.HasKey("trainer.epochs"))
        {
            trainer = trainer with { Epochs = StepDefaults.PrivateEpochs };
            chosen.Add(new ChosenKey("trainer.epochs", Write(trainer.Epochs)));
        }
        if (!config.HasKey("trainer.optimizer.learning_rate"))
        {
            var rate = StepDefaults.PrivateRate(config.StartFrom is null && IsLinear(config));
            trainer = trainer with { Optimizer = trainer.Optimizer with { LearningRate = rate } };
            chosen.Add(new ChosenKey("trainer.optimizer.learning_rate", Write(rate)));
        }
        return (config with { Trainer = trainer }, chosen);
    }

    /// <summary>Chooses defaults for online learning, which trains on each event as it arrives.</summary>
    private static (TrainingConfig, IReadOnlyList<ChosenKey>) Online(TrainingConfig config)
    {
        List<ChosenKey> chosen = [];
        var rate = StepDefaults.OnlineRate(IsLinear(config));
        if (config.StartFrom is null && IsLinear(config))
        {
            (var inputs, chosen) = SpreadCategories(config);
            config = config with
            {
                InputFeatures = new() { Listed = inputs, Except = null },
            };
        }
        var trainer = config.Trainer;
        if (!config.HasKey("trainer.batch_size"))
        {
            trainer = trainer with { BatchSize = 1 };
            chosen.Add(new ChosenKey("trainer.batch_size", "1"));
        }
        if (!config.HasKey("trainer.optimizer.learning_rate"))
        {
            trainer = trainer with { Optimizer = trainer.Optimizer with { LearningRate = rate } };
            chosen.Add(new ChosenKey("trainer.optimizer.learning_rate", Write(rate)));
        }
        return (config with { Trainer = trainer }, chosen);
    }

    /// <summary>Chooses short, conservative training for a model that is fine-tuned on new rows only.</summary>
    private static (TrainingConfig, IReadOnlyList<ChosenKey>) Continue(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart start
    )
    {
        (config, var chosen) = ReplayDefaults.Replay(config, dataset, start);
        var rows = ReplayDefaults.RowsOfIncrement(config, dataset, start);
        var trainer = config.Trainer;
        if (!config.HasKey("trainer.batch_size"))
        {
            trainer = trainer with { BatchSize = StepDefaults.BatchSize(rows) };
            chosen.Add(new ChosenKey("trainer.batch_size", Write(trainer.BatchSize)));
        }
        if (!config.HasKey("trainer.epochs"))
        {
            trainer = trainer with { Epochs = StepDefaults.ContinuedEpochs };
            chosen.Add(new ChosenKey("trainer.epochs", Write(trainer.Epochs)));
        }
        if (!config.HasKey("trainer.optimizer.learning_rate"))
        {
            trainer = trainer with
            {
                Optimizer = trainer.Optimizer with { LearningRate = StepDefaults.ContinuedRate },
            };
            chosen.Add(
                new ChosenKey(
                    "trainer.optimizer.learning_rate",
                    Write(trainer.Optimizer.LearningRate)
                )
            );
        }
        return (config with { Trainer = trainer }, chosen);
    }

    /// <summary>Checks whether the input is categorical and has no configured encoder.</summary>
    private static bool IsOpen(TrainingConfig config, int input) =>
        config.Inputs[input].Type is FeatureType.Category
        && !config.HasKey($"input_features[{input}].encoder");

    private static long WorkOf(TrainingConfig config, DatasetManifest dataset)
    {
        var columns = dataset.Schema.ToDictionary(column => column.Name);
        var width = config.Inputs.Sum(input =>
            config.EncoderOf(input) is { } encoder ? encoder.Width()
            : input.Type is FeatureType.Image or FeatureType.Vector
            && columns.TryGetValue(input.Column, out var column)
                ? ImageFileInputs
                    .ShapeOf(input, column)
                    .Aggregate(1L, (product, side) => product * side)
            : input.Preprocessing is TextPreprocessing words ? TextDefaults.SolvedWidth(words)
            : input.Preprocessing is TagPreprocessing tags ? tags.MaxValues
            : 1
        );
        return RowsOf(dataset, "train") * Math.Max(width, MinWidth) * CountOutputs(config, dataset);
    }

    /// <summary>Counts the scores that a model computes for a row.</summary>
    public static int CountOutputs(TrainingConfig config, DatasetManifest dataset) =>
        config.Outputs.Sum(output =>
            output.Preprocessing is TagPreprocessing tags ? tags.MaxValues
            : output.Type is FeatureType.Category or FeatureType.Ordinal
                ? dataset
                    .Statistics.SelectMany(split => split.Columns)
                    .Where(column => column.Column == output.Column)
                    .Select(column => column.Values.Count)
                    .DefaultIfEmpty()
                    .Max()
            : 1
        );

    public static long RowsOf(DatasetManifest dataset, string split) =>
        dataset.Statistics.FirstOrDefault(s => s.Split == split)?.Rows ?? 0;

    private static string Write(IFormattable value) =>
        value.ToString(null, CultureInfo.InvariantCulture);
}
