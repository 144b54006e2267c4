using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures.Categories;
using OrleansMl.Core.Training.Architectures.Images;
using OrleansMl.Core.Training.Architectures.Text;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Resolves one input feature.</summary>
internal static class InputPlanner
{
    /// <summary>Integers up to this bound are exact in FP32.</summary>
    private const double SinglePrecision = 1 << 24;

    /// <summary>Integers up to this bound are exact in FP64.</summary>
    private const double DoublePrecision = 1L << 53;

    /// <summary>FP32 is too coarse for a column whose magnitude exceeds this many standard deviations.</summary>
    private const double LargestRatio = 4096;

    /// <summary>The magnitude below which FP32 loses precision.</summary>
    private const double SmallestNumber = 1e-30;

    /// <summary>The plan, or null when errors were reported.</summary>
    /// <param name="path">The feature's path in the configuration.</param>
    /// <param name="then">The corresponding input of the base model, or null.</param>
    public static InputPlan? Plan(
        InputFeatureConfig input,
        string path,
        PlannedColumns columns,
        TrainingConfig config,
        InputPlan? then
    )
    {
        var encoder = config.EncoderOf(input);
        var column = columns.Find(input.Column, input.Type, path);
        if (column is null)
            return null;
        InputTransform? transform = input.Type switch
        {
            _ when encoder is not null => input.Type is FeatureType.Text
            || CheckMissing(input, column)
                ? PretrainedInputs.Plan(encoder, column)
                : null,
            FeatureType.Category => VocabularyPlanner.Category(
                input,
                config,
                column,
                columns,
                then
            ),
            FeatureType.Image when column.Kind is ColumnKind.ImageFile => CheckMissing(
                input,
                column
            )
                ? ImageFileInputs.Plan(input, column, then)
                : null,
            FeatureType.Image => Image(input, column),
            FeatureType.Vector => Vector(input, column),
            FeatureType.Tensor => column.Reject<InputTransform>(
                "type",
                "only an imported model (start_from) takes tensors; for flat lists of one length, use type: vector."
            ),
            FeatureType.Number => Number(input, column, config),
            FeatureType.Date => Date(input, column),
            FeatureType.Text => Text((TextPreprocessing)input.Preprocessing, column),
            FeatureType.Tags => VocabularyPlanner.Tags(input, config, column, columns),
            _ => Binary(input, column),
        };
        if (transform is null)
            return null;
        if (then is not null && WarmStartTransforms.Continue(transform, then.Transform) is { } same)
            transform = same;
        else
            then = null;
        if (
            transform is TextTransform { IsTfIdf: true, Idf: null } text
            && config.FitText is { } fitText
        )
            transform = fitText(input, text);
        if (
            transform is TextTransform fitted
            && TextDefaults.DescribeLimit(input, path, fitted, config) is { } note
        )
            columns.Notes.Add(note);
        if (CategoryDefaults.DescribeNewIds(config, column, transform, then) is { } newIds)
            columns.Notes.Add(newIds);
        var encoderPath = path + ".encoder";
        var (layers, width) =
            then is not null && !columns.Reading.Places.ContainsKey(encoderPath)
                ? EncoderPlanner.AdaptBaseEncoder(then, transform)
                : EncoderPlanner.Plan(input.Encoder, transform, encoderPath, columns.Reading);
        return new InputPlan(input.Name, column.Name, transform, layers, width)
        {
            Source = column.Column,
            ImputedValue = ImputedValues.Of(input, column, transform, then, config),
        };
    }

    /// <summary>Whether a number column holds one value or none, such as a flag of 1 or blank, and a different constant fills the gaps.</summary>
    public static bool VariesOnlyByFill(InputFeatureConfig input, PlannedColumn column) =>
        input.Preprocessing is NumberPreprocessing { Missing: MissingValueKind.Constant } rule
        && column.Train is { Missing: > 0, Minimum: { } value }
        && value == column.Train.Maximum
        && value != rule.Fill;

    private static NumberTransform? Number(
        InputFeatureConfig input,
        PlannedColumn column,
        TrainingConfig config
    )
    {
        var scaling = Scaling.Of(column.Train, input.Preprocessing.Scaling);
        if (!CheckFinite(scaling, column) || !CheckMissing(input, column))
            return null;
        var isConstant = input.Preprocessing.Missing is MissingValueKind.Constant;
        var fill = isConstant
            ? ((NumberPreprocessing)input.Preprocessing).Fill
            : column.Train.Mean ?? 0;
        if (VariesOnlyByFill(input, column))
            scaling = new Scaling(fill, Math.Abs(column.Train.Minimum!.Value - fill));

        var datatype = DatatypeOf(column);
        return new NumberTransform(
            fill,
            datatype == "INT64" ? Math.Round(scaling.Shift) : scaling.Shift,
            scaling.Scale,
            // Mean imputation is the default, so it does not imply that values may be missing.
            AllowsMissing: isConstant || column.MayBeMissing
        )
        {
            Datatype = datatype,
            FlagsMissing =
                column.Train.Missing > 0
                && config is { CountsVocabularies: true, Family.Traits.AddsMissingIndicators: true }
                && !config.HasKey($"{column.Path}.preprocessing.missing"),
        };
    }

    /// <summary>
    /// Chooses FP32, which callers usually send, unless it would merge distinct values: integers above 2²⁴, values with small relative
    /// differences, or tiny values. Integers above 2⁵³ need INT64.
    /// </summary>
    private static string DatatypeOf(PlannedColumn column)
    {
        var minimum = column.Train.Minimum ?? 0;
        var maximum = column.Train.Maximum ?? 0;
        var largest = Math.Max(Math.Abs(minimum), Math.Abs(maximum));
        if (minimum == maximum)
            return "FP32";
        if (
            column.Kind is ColumnKind.Integer
            && largest > DoublePrecision
            && maximum - minimum < long.MaxValue / 2
        )
            return "INT64";
        return
            largest is > SinglePrecision or < SmallestNumber
            || largest > LargestRatio * (column.Train.StandardDeviation ?? 0)
            ? "FP64"
            : "FP32";
    }

    private static DateTransform? Date(InputFeatureConfig input, PlannedColumn column)
    {
        if (!CheckMissing(input, column))
            return null;
        var scaling = Scaling.Of(column.Train, ScalingKind.Standardize);
        var shown = column.Train.Quantiles.Select(point => point.Value);
        return new DateTransform(
            (long)scaling.Shift,
            scaling.Scale,
            HasTimes: shown
                .Append(column.Train.Minimum ?? 0)
                .Append(column.Train.Maximum ?? 0)
                .Any(moment => moment % DateTransform.Day != 0),
            AllowsMissing: column.MayBeMissing
        )
        {
            Cycles = (input.Preprocessing as DatePreprocessing)?.Cycles,
        };
    }

    private static TextTransform Text(TextPreprocessing words, PlannedColumn column) =>
        TextDefaults.TransformOf(words, column.MayBeMissing);

    private static BinaryTransform? Binary(InputFeatureConfig input, PlannedColumn column)
    {
        if (BinaryCounts.Of(column) is not { } counts || !CheckMissing(input, column))
            return null;
        var fill = input.Preprocessing.Missing switch
        {
            MissingValueKind.AssumeTrue => true,
            MissingValueKind.MostFrequent => counts.True > counts.False,
            _ => false,
        };
        return new BinaryTransform(fill, AllowsMissing: column.MayBeMissing);
    }

    private static ImageTransform? Image(InputFeatureConfig input, PlannedColumn column)
    {
        if (column.Column.Shape is not [> 0 and var height, > 0 and var width, 1 or 3])
            return column.Reject<ImageTransform>(
                "column",
                $"'{column.Name}' contains images of shape {string.Join('×', column.Column.Shape)}; expected height × width × 1 or 3 channels."
            );
        if (!CheckMissing(input, column))
            return null;
        if (
            input.Preprocessing
            is ImagePreprocessing
                and not { Height: null, Width: null, Grayscale: null }
        )
            return column.Reject<ImageTransform>(
                "preprocessing",
                $"only image files are resized, but '{column.Name}' contains pixels of a fixed size; remove height, width and grayscale."
            );

        var channels = column.Column.Shape[2];
        var scaling = Scaling.Of(column.Train, input.Preprocessing.Scaling);
        return new ImageTransform(
            height,
            width,
            channels,
            [.. Enumerable.Repeat((float)scaling.Shift, channels)],
            [.. Enumerable.Repeat(scaling.FiniteScale, channels)]
        );
    }

    private static VectorTransform? Vector(InputFeatureConfig input, PlannedColumn column)
    {
        if (column.Column.Shape is not [> 0 and var length])
            return column.Reject<VectorTransform>(
                "column",
                $"'{column.Name}' has the shape [{string.Join(", ", column.Column.Shape)}]; expected a one-dimensional vector with at least 1 element."
            );
        var scaling = Scaling.Of(column.Train, input.Preprocessing.Scaling);
        if (!CheckFinite(scaling, column) || !CheckMissing(input, column))
            return null;
        return new VectorTransform(
            length,
            [.. Enumerable.Repeat((float)scaling.Shift, length)],
            [.. Enumerable.Repeat((float)scaling.Scale, length)]
        );
    }

    private static bool CheckFinite(Scaling scaling, PlannedColumn column) =>
        scaling.IsFinite
        || column.Reject<bool>(
            "column",
            $"'{column.Name}' has values that are too large to normalize (the offset for scaling is {scaling.Shift}); rescale the column before importing it."
        );

    private static bool CheckMissing(InputFeatureConfig input, PlannedColumn column)
    {
        if (column.Missing == 0 || input.Preprocessing.Missing is not MissingValueKind.Refuse)
            return true;
        var canFill = input.Type is FeatureType.Number or FeatureType.Binary;
        return column.Reading.Reject<bool>(
            canFill ? column.Path + ".preprocessing" : column.Path,
            canFill ? "missing" : "column",
            $"'{column.Name}' has missing values in {Plurals.Count(column.Missing, "row")}; {(canFill ? "choose an imputation strategy, or " : "")}import the dataset without those rows."
        );
    }
}
