using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Categories;
using OrleansMl.Core.Training.Architectures.Images;
using OrleansMl.Core.Training.Architectures.Regression;
using OrleansMl.Core.Training.Architectures.Text;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Families;

/// <summary>
/// Decides whether a model of <c>model_type: network</c> is solved instead of trained by gradient descent, which makes it a linear or a
/// kernel model, and chooses the solver's settings.
/// </summary>
internal static class SolverDefaults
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

    /// <summary>Returns whether an update solves its model instead of taking gradient steps.</summary>
    public static bool SolvesUpdate(TrainingConfig config, ModelStart start) =>
        config is { IsUpdate: true, ModelType: ModelType.Network }
        && (
            config.Combiner.Kind is CombinerKind.Kernel
            || (
                !TakesSteps(config)
                && HasLinearScores(config)
                && LinearStarts.HasLinearLayers(start.Plan)
            )
        );

    /// <summary>Returns whether a setting selects gradient descent.</summary>
    public static bool TakesSteps(TrainingConfig config) =>
        config.Trainer.Optimizer.Kind is not OptimizerKind.Newton
        && StepKeys.Append("start_from.rates").Any(config.HasKey);

    /// <summary>Returns whether a stored configuration gave a linear model whose final fit included the validation rows.</summary>
    public static bool FitsValidationRows(TrainingConfig config, DatasetManifest dataset) =>
        config
            is {
                Family: LinearFamily or NetworkFamily,
                StartFrom: null,
                Online: null,
                Privacy: null
            }
        && config.Outputs.All(output => output is { Loss.VariancePower: null, SampleWeight: null })
        && IsSolved(config, dataset);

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

    /// <summary>Chooses the solver's penalties, and returns the completed configuration with the values chosen.</summary>
    public static (TrainingConfig, IReadOnlyList<ChosenKey>) Apply(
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

    /// <summary>One-hot encodes a linear model's categorical inputs, unless an encoder is configured.</summary>
    public static (List<InputFeatureConfig> Inputs, List<ChosenKey> Chosen) SpreadCategories(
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

    /// <summary>Gradient descent stops several percent short of the solution on a table, and would train on every zero of a vocabulary.</summary>
    private static bool IsSolvedAtAnySize(TrainingConfig config) =>
        config.CountsVocabularies
        && (
            TextDefaults.HasVocabulary(config)
            || config.Inputs.All(input =>
                input.Type is not FeatureType.Image && config.EncoderOf(input) is null
            )
        );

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
        return DatasetSizes.RowsOf(dataset, "train")
            * Math.Max(width, MinWidth)
            * DatasetSizes.CountOutputs(config, dataset);
    }

    private static string Write(double value) => value.ToString(null, CultureInfo.InvariantCulture);
}
