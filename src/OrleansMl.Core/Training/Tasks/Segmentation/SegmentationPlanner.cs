using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Updates.Images;

namespace OrleansMl.Core.Training.Tasks.Segmentation;

/// <summary>Plans <see cref="SemanticSegmentation"/>: it keeps a model's final layer if that has the masks' classes, and otherwise adds one.</summary>
internal static class SegmentationPlanner
{
    /// <summary>Returns null when errors were reported.</summary>
    public static PlannedObjective? Plan(ObjectiveRequest request)
    {
        var own = PreprocessedInputs
            .StepsOf(request.Graph.Source.Model)
            ?.Outputs?.OfType<MaskOutput>()
            .FirstOrDefault();
        if (
            request.Features is not [{ Transform: ImageTransform { Resize: { } size } } image]
            || SegmentationLayer.Find(request.Graph.Source, own) is not { } layer
        )
            return request.Reject(
                "type",
                $"{request.Start.Version} does not take image files and compute a map of the shape [batch, channels, height, width]. Import a segmentation model or a convolutional encoder with its preprocessing, or deploy it with image_processor= or preprocessing=."
            );

        var name = request.Output.Name;
        var input = request.Inputs[0].Tensor.Name;
        if (name == input || name == image.Name)
            return request.Reject(
                "name",
                $"'{name}' is the name of the model's input; give the output another name."
            );
        if (
            FindMasks(request) is not { } column
            || FindClasses(request, column, own, layer) is not { } classes
        )
            return null;

        // Only a worker can measure the map. A silo plans with any size.
        var tensor = classes.KeepsLayer ? layer.Logits! : layer.Features;
        if (
            (request.Graph.Measure?.Invoke(request.Inputs, tensor) ?? [1, 1, 1])
            is not [var channels, var height, var width]
        )
            return request.Reject(
                "type",
                $"the graph's tensor '{tensor}' does not have the shape [batch, channels, height, width]."
            );

        var mask = new MaskOutput(name, input, MaskOutput.Logits, classes.Names, classes.Values)
        {
            IgnoreIndex = classes.IgnoreIndex,
        };
        var objective = new SemanticSegmentation(tensor, mask, size.Height, size.Width)
        {
            Layer = classes.KeepsLayer
                ? null
                : new LinearLayer((int)channels, classes.Values.Count),
            HasOneLogit = classes.KeepsLayer && layer.Channels == 1,
        };
        request.Notes.Add(Describe(objective, column.Name));
        AddMask(request, column, classes);

        return Serve(objective, height, width);
    }

    private static PlannedObjective Serve(SemanticSegmentation objective, long height, long width)
    {
        var logits = new TensorSignature
        {
            Name = objective.Mask.Tensor,
            Datatype = "FP32",
            Shape = [-1, objective.HasOneLogit ? 1 : objective.Mask.Values.Count, height, width],
        };
        return new PlannedObjective(objective, [logits])
        {
            Scores = objective.Layer is null ? objective.Tensor : null,
            NewHead = objective.Layer,
        };
    }

    private static DatasetColumn? FindMasks(ObjectiveRequest request)
    {
        if (request.FindTarget(FeatureType.Image)?.Column is not { } column)
            return null;
        if (column.MaskValues is not null || !request.Columns.HasRows)
            return column;

        request.Reject(
            "column",
            $"'{column.Name}' holds no masks: expected palette or grayscale PNG files with one class value per pixel. RGB colors do not say which class they mean, and JPEG changes the values along edges. Convert such masks, and import the dataset again; that is also needed if an earlier release imported it."
        );
        return null;
    }

    private static MaskClasses? FindClasses(
        ObjectiveRequest request,
        DatasetColumn column,
        MaskOutput? own,
        SegmentationLayer layer
    )
    {
        var found = column.MaskValues ?? [];
        var isFineTuned = request.Start.Plan.Graph?.Objective is SemanticSegmentation;
        var merges = request.Output.MergeInstances
            ?? column.Annotations is ColumnAnnotations.BlackAndWhite;
        var output =
            merges || isFineTuned
                ? request.Output
                : WithReducedLabels(request, found, layer.Channels);
        int[] merged =
            found.Contains(byte.MaxValue) && output.IgnoreIndex != byte.MaxValue
                ? [0, byte.MaxValue]
                : [0, 1];
        var classes = MaskClasses.Choose(
            output,
            merges ? merged : found,
            own,
            layer.Channels,
            isFineTuned
        ) with
        {
            MergesInstances = merges,
        };
        if (merges)
            request.Notes.Add(
                $"Every value of '{column.Name}' other than {classes.Values[0]} is the foreground (merge_instances)."
            );
        else if (
            request.Output is { MergeInstances: null, Classes: [], MaskValues: [] }
            && column.Annotations is ColumnAnnotations.Instances
            && !isFineTuned
        )
            request.Reject(
                "merge_instances",
                $"the values of '{column.Name}' appear to number each image's objects. For one foreground class, set merge_instances: true; if each value is a class, set it to false."
            );

        if (merges && classes.Values.Count != 2)
            request.Reject(
                "merge_instances",
                $"merged instances give two classes, but {classes.Values.Count} are listed."
            );
        else if (classes.FindProblem(output) is var (key, message))
            request.Reject(key, message);
        else if (SegmentationMask.FindUnknown(found, EncodingOf(request, classes)) is { } problem)
            request.Reject("column", $"a mask in '{column.Name}' {problem}");
        else
            return classes;

        return null;
    }

    /// <summary>With <c>do_reduce_labels</c>, 0 is unlabeled and 1 is the first class. That holds only for masks with the model's own classes.</summary>
    private static OutputFeatureConfig WithReducedLabels(
        ObjectiveRequest request,
        IReadOnlyList<int> found,
        int classes
    )
    {
        var output = request.Output;
        if (
            request.Graph.Source.Model.FindMetadata(MaskOutput.ReducedLabelsKey) is null
            || output is not { MaskValues: [], IgnoreIndex: null }
        )
            return output;

        var largest = found.LastOrDefault(value => value < byte.MaxValue);
        var isReduced =
            output.Classes.Count == 0 && largest <= classes && largest > Math.Max(1, classes / 2);
        request.Notes.Add(
            isReduced
                ? "The model's processor has do_reduce_labels, so 0 is unlabeled and 1 is the first class. If the masks hold class indices instead, set mask_values."
                : "The model's processor has do_reduce_labels, but the masks do not appear to have its classes, so 0 is a class. If 0 is unlabeled, set ignore_index: 0."
        );
        return isReduced
            ? output with
            {
                MaskValues = [.. Enumerable.Range(1, classes)],
                IgnoreIndex = 0,
            }
            : output;
    }

    private static MaskEncoding EncodingOf(ObjectiveRequest request, MaskClasses classes) =>
        new()
        {
            Image = request.Features[0].Column,
            Values = classes.Values,
            IgnoreIndex = classes.IgnoreIndex,
            MergesInstances = classes.MergesInstances ? true : null,
        };

    /// <summary>Adds the mask as the second input, and gives it and the image the same geometry.</summary>
    private static void AddMask(ObjectiveRequest request, DatasetColumn column, MaskClasses classes)
    {
        var pixels = (ImageTransform)request.Features[0].Transform;
        var size = MaskOutput.WithoutCrop(pixels.Resize!);
        if (size != pixels.Resize)
            request.Notes.Add(
                $"{request.Start.Version} crops images. The fine-tuned version stretches them instead, so that its masks cover every pixel."
            );
        request.Features[0] = request.Features[0] with
        {
            Transform = pixels with { Resize = size },
        };

        var (unscaled, width) = GraphInputPlanner.TransformOf(
            column with
            {
                Shape = [size.Height, size.Width, 1],
            }
        );
        var transform = (ImageTransform)unscaled with
        {
            Resize = size with { Channels = 1 },
            Mask = EncodingOf(request, classes),
        };
        var tensor = new TensorSignature
        {
            Name = SemanticSegmentation.MaskInput,
            Datatype = "UINT8",
            Shape = [-1, size.Height, size.Width],
        };
        request.Features.Add(
            new InputPlan(request.Output.Name, column.Name, transform, [], width)
            {
                Source = column,
            }
        );
        request.Inputs.Add(
            new GraphInput(tensor, 1, [size.Height, size.Width], IsChannelsFirst: false)
        );
    }

    private static string Describe(SemanticSegmentation task, string column)
    {
        var layer = task.Layer is null
            ? "The model's own layer"
            : $"A new layer on '{task.Tensor}'";
        var ignored = task.Mask.IgnoreIndex is { } value ? $", and {value} is ignored" : "";
        return $"{layer} classifies pixels as {GraphText.Names(task.Mask.Classes)}. In '{column}', these have the values {SegmentationMask.Describe(task.Mask.Values)}{ignored}. Training and its metrics see images and masks at {task.ImageWidth} × {task.ImageHeight} pixels.";
    }
}
