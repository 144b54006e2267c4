using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning.Inputs;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Matches the input features to the inputs of an imported graph. Their values reach the graph unscaled.</summary>
internal sealed class GraphInputPlanner(
    TrainingConfig config,
    PlannedColumns columns,
    GraphStart start,
    List<string> notes
)
{
    private readonly List<InputPlan> _features = [];
    private readonly IReadOnlyList<InputPreprocessing> _preprocessed = PreprocessedInputs.Of(
        start.Source.Model
    );

    /// <summary>The planned features, in the order in which the graph's inputs take them.</summary>
    public IReadOnlyList<InputPlan> Features => _features;

    private PlanReading Reading => columns.Reading;

    /// <summary>Returns the graph inputs that have features, or null when errors were reported.</summary>
    public IReadOnlyList<GraphInput>? Plan()
    {
        var tensors = start
            .Source.Model.Graph.Input.Select(SignatureOf)
            .DistinctBy(tensor => tensor.Name)
            .ToList();
        var matched = tensors.ToDictionary(tensor => tensor.Name, ByName);
        var free = config.Inputs.Except(matched.Values.SelectMany(features => features)).ToList();
        var open = tensors.FindAll(tensor => matched[tensor.Name].Count == 0);
        if (
            open is [{ Columns: null } only]
            && free.Count > 0
            && (tensors.Count == 1 || free.Count == 1)
        )
        {
            notes.Add(
                $"The graph's input '{only.Name}' reads {GraphText.Names(free.Select(feature => feature.Column))}{(free.Count > 1 ? ", in this order" : "")}."
            );
            matched[only.Name] = free;
            free = [];
        }

        foreach (var feature in free)
            Reading.ReportKey(
                PathOf(feature),
                "name",
                $"the graph has no input '{feature.Name}'; expected one of {GraphText.Names(tensors.SelectMany(tensor => tensor.Columns ?? [tensor.Name]))}."
            );

        List<GraphInput?> inputs =
        [
            .. tensors
                .Where(tensor => matched[tensor.Name].Count > 0)
                .Select(tensor =>
                    tensor.Preprocessed
                        ? PlanPreprocessed(tensor, matched[tensor.Name])
                        : Plan(tensor, matched[tensor.Name])
                ),
        ];
        return Reading.Failed ? null : [.. inputs.OfType<GraphInput>()];
    }

    private static (List<long>? Shape, bool IsChannelsFirst) FitImage(
        List<long> row,
        ImageTransform image
    )
    {
        List<long> first = [image.Channels, image.Height, image.Width];
        List<long> last = [image.Height, image.Width, image.Channels];
        if (Allows(first) && (row[0] > 0 || row[2] < 0))
            return (first, true);
        if (Allows(last))
            return (last, false);
        if (image.Channels == 1 && Allows(first[1..]))
            return (first[1..], false);
        return (
            row.Count == 1
                ? RowShapes.Fit(row, (long)image.Height * image.Width * image.Channels)
                : null,
            false
        );

        bool Allows(List<long> shape) =>
            row.Count == shape.Count
            && row.Zip(shape).All(size => size.First < 0 || size.First == size.Second);
    }

    private TensorSignature SignatureOf(ValueInfoProto input)
    {
        var name = _preprocessed.FirstOrDefault(each => each.Tensors().Contains(input.Name))?.Name
            ?? input.Name;
        var tensor = start.Signature.Inputs.FirstOrDefault(each => each.Name == name)
            ?? new TensorSignature
            {
                Name = input.Name,
                Datatype = "FP32",
                Shape = input.Shape() ?? [],
            };
        return tensor with
        {
            Datatype = tensor.Datatype == "FP16" ? "FP32" : tensor.Datatype,
            Shape = tensor.Shape.Count == 0 ? [] : [-1, .. tensor.Shape.Skip(1)],
        };
    }

    private List<InputFeatureConfig> ByName(TensorSignature tensor)
    {
        if (
            Find(tensor.Name) is { } whole
            && (tensor.Columns is null || whole.Type is FeatureType.Vector or FeatureType.Tensor)
        )
            return [whole];

        return
        [
            .. (tensor.Columns ?? [tensor.Column ?? tensor.Name])
                .Select(Find)
                .OfType<InputFeatureConfig>(),
        ];

        InputFeatureConfig? Find(string name) =>
            config.Inputs.FirstOrDefault(feature => feature.Name == name)
            ?? config.Inputs.FirstOrDefault(feature => feature.Column == name)
            ?? config.Inputs.FirstOrDefault(feature => GraphColumns.Matches(name, feature.Name));
    }

    private GraphInput? Plan(TensorSignature tensor, List<InputFeatureConfig> features)
    {
        var path = PathOf(features[0]);
        var planned = features
            .Select(feature => PlanFeature(feature, tensor))
            .OfType<InputPlan>()
            .ToList();
        if (planned.Count < features.Count)
            return null;

        if (
            planned.Count > 1
            && planned.Exists(feature => feature.Transform is not NumberTransform)
        )
            return Reading.Reject<GraphInput>(
                path,
                "name",
                $"the graph's input '{tensor.Name}' takes one image, one vector or several numbers, but got {GraphText.Names(features.Select(feature => feature.Name))}."
            );
        if (tensor.Shape.Count == 0)
            return Reading.Reject<GraphInput>(
                path,
                "name",
                $"the graph's input '{tensor.Name}' has no batch dimension; export the model with a shape for every input."
            );

        List<long> row = [.. tensor.Shape.Skip(1)];
        var values = planned.Sum(feature => (long)feature.Width);
        var layout = planned[0].Transform as TensorTransform;
        if (layout is { IsRagged: true } && columns.HasRows)
            notes.Add(TensorInputPlanner.Describe(planned[0], layout));

        var (shape, isChannelsFirst) =
            planned[0].Transform is ImageTransform image ? FitImage(row, image)
            : layout is not null ? (RowShapes.Fit(row, layout.MaxShape), false)
            : (RowShapes.Fit(row, values), false);
        if (shape is null)
            return Reading.Reject<GraphInput>(
                path,
                "column",
                $"the graph's input '{tensor.Name}' has the shape {GraphText.Shape(row)}, but {Describe(tensor, planned, values)}."
            );

        _features.AddRange(planned);
        var isTable = planned.Count > 1;
        var served = tensor with
        {
            Column = isTable || planned[0].Column == tensor.Name ? null : planned[0].Column,
            Columns = isTable ? [.. planned.Select(feature => feature.Column)] : null,
            Feature = isTable ? null : planned[0].Source?.Feature,
        };
        var stored = planned.FindAll(feature =>
            feature is { Source.Feature: not null, Transform: NumberTransform }
        );
        if (stored.Count > 0 && (isTable || !served.AllowsMissing))
            notes.Add(
                $"Prediction requests must include {GraphText.Names(stored.Select(feature => feature.Column))}: the graph's input '{tensor.Name}' cannot be filled from a feature view."
            );
        return new GraphInput(served, planned.Count, shape, isChannelsFirst) { Layout = layout };
    }

    private GraphInput? PlanPreprocessed(TensorSignature tensor, List<InputFeatureConfig> features)
    {
        var feature = features[0];
        var path = PathOf(features[0]);
        CheckUnprocessed(feature, path);
        if (columns.Find(feature.Column, feature.Type, path) is not { } column)
            return null;

        var isText = tensor.Kind is ColumnKind.Text;
        if (
            features.Count > 1
            || column.Kind != tensor.Kind
            || feature.Type is not (FeatureType.Text or FeatureType.Image)
        )
            return column.Reject<GraphInput>(
                "type",
                $"the graph's input '{tensor.Name}' takes one feature of type {(isText ? "text" : "image whose column contains files")}, but got {GraphText.Names(features.Select(each => each.Name))}. To combine an encoder with other columns, name it in the input's 'encoder' instead of start_from."
            );
        if (!isText && column.Missing > 0)
            return column.Reject<GraphInput>(
                "column",
                $"'{column.Name}' has no image in {Plurals.Count(column.Missing, "row")}; import the dataset without those rows."
            );
        if (config.HasKey($"{path}.preprocessing"))
            return column.Reject<GraphInput>(
                "preprocessing",
                "the model has its own preprocessing; remove this setting."
            );

        var (planned, input) = PreprocessedInputs.Plan(
            start.Source,
            _preprocessed.First(each => each.Name == tensor.Name),
            feature.Name,
            column.Column
        );
        _features.Add(planned);
        return input with
        {
            Tensor = input.Tensor with { AllowsMissing = isText && column.MayBeMissing },
        };
    }

    private static string Describe(TensorSignature tensor, List<InputPlan> planned, long values)
    {
        if (planned[0].Transform is ImageTransform image)
            return $"'{planned[0].Column}' has images of {image.Height} × {image.Width} pixels and {Plurals.Count(image.Channels, "channel")}";

        var lacking = tensor
            .Columns?.Where(name =>
                !planned.Exists(feature =>
                    GraphColumns.Matches(name, feature.Column) || name == feature.Name
                )
            )
            .ToList();
        return lacking is { Count: > 0 } && planned[0].Transform is NumberTransform
            ? $"input_features lacks its columns {GraphText.Names(lacking)}"
            : $"a row of {GraphText.Names(planned.Select(feature => feature.Column))} has {Plurals.Count(values, "value")}";
    }

    private InputPlan? PlanFeature(InputFeatureConfig feature, TensorSignature tensor)
    {
        var path = PathOf(feature);
        if (
            feature.Type
                is not (
                    FeatureType.Number
                    or FeatureType.Binary
                    or FeatureType.Vector
                    or FeatureType.Tensor
                    or FeatureType.Image
                )
            || tensor.Datatype == "BYTES"
        )
            return Reading.Reject<InputPlan>(
                path,
                "type",
                $"an imported graph is trained on numeric inputs; expected the type number, binary, vector, tensor or image, got {feature.Type.ToString().ToLowerInvariant()} for the {tensor.Datatype} input '{tensor.Name}'. Store token IDs as lists of integers."
            );

        CheckUnprocessed(feature, path);
        if (
            columns.Find(
                feature.Column,
                feature.Type is FeatureType.Vector ? FeatureType.Tensor : feature.Type,
                path
            )
            is not { } column
        )
            return null;

        if (column.Kind is ColumnKind.ImageFile)
            return column.Reject<InputPlan>(
                "column",
                $"'{column.Name}' contains image files, but the graph's input '{tensor.Name}' takes pixels; import the model again with its preprocessing."
            );

        if (column.Missing > 0 && !(tensor.AllowsMissing && feature.Type is FeatureType.Number))
            return column.Reject<InputPlan>(
                "column",
                $"'{column.Name}' has missing values in {Plurals.Count(column.Missing, "row")}, which the graph's input '{tensor.Name}' does not accept; import the dataset without those rows."
            );

        var range = GraphInputRange.Of(
            start.Source,
            tensor,
            isExact: column.Column is { Kind: ColumnKind.Tensor, Datatype: TensorColumns.Integers }
        );
        // A private training knows no statistics of the rows.
        if (
            feature.Type is not (FeatureType.Binary or FeatureType.Image)
            && range is not null
            && config.Privacy is null
        )
            CheckIntegers(column, tensor, range);
        if (column.Kind is ColumnKind.Tensor)
            return TensorInputPlanner.Plan(feature, column, tensor, range);

        var (transform, width) = TransformOf(column.Column);
        return new InputPlan(feature.Name, column.Name, transform, [], width)
        {
            Source = column.Column,
        };
    }

    /// <summary>Returns the transform that leaves a column's values unscaled, and their number per row.</summary>
    public static (InputTransform Transform, int Width) TransformOf(DatasetColumn column) =>
        column.Shape switch
        {
            [var height, var width, var channels] => (
                new ImageTransform(
                    height,
                    width,
                    channels,
                    new float[channels],
                    [.. Enumerable.Repeat(1f / byte.MaxValue, channels)]
                ),
                height * width * channels
            ),
            [var length] => (
                new VectorTransform(length, new float[length], [.. Enumerable.Repeat(1f, length)]),
                length
            ),
            _ => (new NumberTransform(Fill: double.NaN, Shift: 0, Scale: 1), 1),
        };

    private void CheckUnprocessed(InputFeatureConfig feature, string path)
    {
        foreach (
            var key in (string[])
                ["encoder", "preprocessing.scaling", "preprocessing.missing", "preprocessing.fill"]
        )
        {
            if (
                config.HasKey($"{path}.{key}")
                && (
                    key != "preprocessing.scaling"
                    || feature.Preprocessing.Scaling is not ScalingKind.None
                )
            )
                Reading.ReportKey(
                    $"{path}.{key}",
                    "an imported graph gets its inputs unchanged, as it does when it is served. Remove this setting, and make the preprocessing part of the model before you export it."
                );
        }
    }

    private static void CheckIntegers(
        PlannedColumn column,
        TensorSignature tensor,
        GraphInputRange range
    )
    {
        var seen = column
            .Splits.SelectMany(split =>
                split
                    .Quantiles.Select(point => point.Value)
                    .Append(split.Minimum ?? 0)
                    .Append(split.Maximum ?? 0)
            )
            .ToList();
        foreach (var value in seen.Where(value => !range.Contains(value)).OrderDescending().Take(1))
            column.Reject<bool>(
                "column",
                $"the graph's input '{tensor.Name}' takes {range.Meaning} from {range.Low:0} to {range.High:0}, but '{column.Name}' contains {value}."
            );
    }

    private string PathOf(InputFeatureConfig feature) =>
        $"input_features[{config.Inputs.Index().First(each => ReferenceEquals(each.Item, feature)).Index}]";
}
