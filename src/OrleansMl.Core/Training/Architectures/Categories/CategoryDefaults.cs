using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.Architectures.Categories;

/// <summary>Decides how a model learns from a categorical input with many values.</summary>
internal static class CategoryDefaults
{
    /// <summary>The vocabulary of a model that spends only one number per value and output.</summary>
    private const int MaxValues = 200_000;

    /// <summary>The most values × outputs of one input.</summary>
    private const int MaxWeights = 1 << 21;

    /// <summary>The vocabulary of a kernel model for a column that would exceed its limit of features.</summary>
    private const int MaxKernelValues = 100;

    /// <summary>With fewer values, the weights of an input are too few to overfit much.</summary>
    private const int MinRareValues = 33;

    /// <summary>With more rows per value, a weight's noise adds less than 0.2% to the loss.</summary>
    private const int MaxRowsPerRareValue = 500;

    /// <summary>Up to this many values, LightGBM's own categorical splits are as good as target encoding.</summary>
    private const int MaxUnencodedValues = 100;

    /// <summary>The most target means per value.</summary>
    private const int MaxTargetMeans = 10;

    /// <summary>Returns the most values of an input's vocabulary.</summary>
    /// <param name="then">The same input of a warm start's version, or null.</param>
    public static int MaxValuesOf(
        CategoryPreprocessing keys,
        TrainingConfig config,
        PlannedColumn column,
        DatasetManifest dataset,
        InputPlan? then
    )
    {
        if (!config.CountsVocabularies)
            return keys.MaxValues;
        if (
            config.Combiner.Kind is CombinerKind.Kernel
            && (
                column.Train.ValuesTruncated
                || column.Train.Values.Count > KernelPlanner.MaxFeatures
            )
        )
            return Math.Min(keys.MaxValues, MaxKernelValues);
        if (config.HasKey($"{column.Path}.preprocessing.max_values") || config.Task is TableTask)
            return keys.MaxValues;
        if (config.ModelType is ModelType.Trees)
            return MaxValues;

        var outputs = Math.Max(1, DatasetSizes.CountOutputs(config, dataset));
        return config.Family.Traits.IsSolved || then is { Encoder: [OneHotLayer] }
            ? Math.Clamp(MaxWeights / outputs, keys.MaxValues, MaxValues)
            : keys.MaxValues;
    }

    /// <summary>Lists the categorical inputs with many values and few rows for each, which a model can overfit.</summary>
    public static List<InputFeatureConfig> WithRareValues(
        TrainingConfig config,
        DatasetManifest dataset
    )
    {
        if (!config.CountsVocabularies)
            return [];

        var columns = dataset
            .Statistics.Where(split => split.Split == "train")
            .SelectMany(split => split.Columns)
            .Where(column =>
                column.ValuesTruncated
                || (
                    column.Values.Count >= MinRareValues
                    && column.Count < (long)MaxRowsPerRareValue * column.Values.Count
                )
            )
            .Select(column => column.Column)
            .ToHashSet(StringComparer.Ordinal);
        return
        [
            .. config.Inputs.Where(input =>
                input.Type is FeatureType.Category && columns.Contains(input.Column)
            ),
        ];
    }

    /// <summary>Returns whether a categorical input has so many values that none of them is typical.</summary>
    public static bool IsId(TrainingConfig config, PlannedColumn column) =>
        config is { CountsVocabularies: true, Task: not TableTask }
        && (column.Train.ValuesTruncated || column.Train.Values.Count > MaxUnencodedValues);

    /// <summary>Returns a note if a warm start meets IDs that its version does not know; otherwise null.</summary>
    public static string? DescribeNewIds(
        TrainingConfig config,
        PlannedColumn column,
        InputTransform transform,
        InputPlan? then
    ) =>
        config is { Online: null, IsUpdate: false }
        && IsId(config, column)
        && (transform, then?.Transform) is (CategoryTransform now, CategoryTransform earlier)
        && now.Values.Count - earlier.Values.Count is > 0 and var added
            ? $"'{column.Name}' has {Plurals.Count(added, "new value")}. A warm start learns little from the few rows of a new value; to learn them fully, train without start_from."
            : null;

    /// <summary>Reserves the features for the target encoding of trees that are trained from scratch.</summary>
    public static ModelPlan WithTargetMeans(ModelPlan model)
    {
        var width = Math.Min(
            MaxTargetMeans,
            model.Heads.Sum(head => head.Classes.Count > 2 ? head.Classes.Count : 1)
        );
        List<InputPlan> inputs =
        [
            .. model.Inputs.Select(input =>
                input.Transform is CategoryTransform { Values.Count: > MaxUnencodedValues } category
                    ? input with
                    {
                        Transform = category with { MeansPerValue = width },
                        Width = 1 + width,
                    }
                    : input
            ),
        ];
        return model with { Inputs = inputs, CombinerWidth = inputs.Sum(input => input.Width) };
    }
}
