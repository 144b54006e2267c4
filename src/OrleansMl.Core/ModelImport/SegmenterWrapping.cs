using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.FineTuning;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.ModelImport;

/// <summary>Makes a semantic segmentation model return the mask of each image.</summary>
internal static class SegmenterWrapping
{
    /// <summary>Returns whether the files describe such a model.</summary>
    public static bool Applies(ModelConfiguration files) =>
        files.Settings.Segmentation ?? files.IsForTask("ForSemanticSegmentation");

    /// <summary>Returns whether the model was trained on masks in which 0 is unlabeled. Older files have the shorter key.</summary>
    public static bool ReducesLabels(ModelConfiguration files) =>
        Applies(files)
        && files.Json("preprocessor_config.json") is var processor
        && (processor["do_reduce_labels"].Flag() ?? processor["reduce_labels"].Flag()) == true;

    /// <summary>Adds the graph's output, and returns the step that decodes it.</summary>
    public static MaskOutput Apply(
        GraphWrapper graph,
        ModelConfiguration files,
        WrappedInput input,
        IReadOnlyList<InferenceTensor> results,
        List<string> notes
    )
    {
        var result = Choose(files, input, results);
        var logits = graph.Cast(FinalLayer.LogitsOf(graph.Index, result.Name), DataType.Float);
        long[] row = [.. result.Shape.Skip(1)];
        if (input.IsChannelsLast)
        {
            logits = graph.Node("Transpose", [logits], GraphWriter.IntegerList("perm", 0, 3, 1, 2));
            row = [row[2], row[0], row[1]];
        }

        if (row[0] > MaskEncoding.IgnoredClass)
            throw new InvalidInputException(
                $"The output '{result.Name}' has {row[0]:N0} scores per pixel, but a mask can have at most {MaskEncoding.IgnoredClass} classes."
            );

        int[] values = [.. Enumerable.Range(0, (int)Math.Max(2, row[0]))];
        var names = files.Labels();
        if (names.Length == 1 && row[0] == 1)
            names = ["background", names[0]];
        if (names.Length > 0 && names.Length != values.Length)
            throw new InvalidInputException(
                $"config.json has {names.Length} labels in id2label, but the output '{result.Name}' has {row[0]} scores per pixel."
            );

        graph.AddOutput(MaskOutput.Logits, logits, row);
        notes.Add(
            $"'{MaskOutput.Mask}' is a PNG file of the image's size with each pixel's class index, chosen from the scores in '{result.Name}'. Images are never cropped, so that the mask covers every pixel."
        );
        return new MaskOutput(
            MaskOutput.Mask,
            input.Preprocessing.Name,
            MaskOutput.Logits,
            names.Length > 0 ? names : Array.ConvertAll(values, value => $"{value}"),
            values
        );
    }

    private static InferenceTensor Choose(
        ModelConfiguration files,
        WrappedInput input,
        IReadOnlyList<InferenceTensor> results
    )
    {
        if (files.Settings is not { Pooling: null, Normalize: null })
            throw new InvalidInputException(
                "A segmentation model has no embedding. Remove 'pooling' and 'normalize' from the preprocessing file."
            );

        return results
            .Where(result =>
                input.Preprocessing is ImageInput
                && result is { Datatype: "FP16" or "FP32" or "FP64", Shape: [1, _, _, _] }
                && result.Name == (files.Settings.Output ?? result.Name)
            )
            .OrderBy(result => result.Name != "logits")
            .FirstOrDefault()
            ?? throw new InvalidInputException(
                $"Segmentation needs a graph that takes an image and returns scores of the shape [batch, classes, height, width], but this one returns {OutputSelector.Describe(results)}."
            );
    }
}
