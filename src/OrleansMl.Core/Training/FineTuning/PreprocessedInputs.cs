using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks.LanguageModels;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Connects image files and texts to a graph through the preprocessing that its file describes.</summary>
internal static class PreprocessedInputs
{
    /// <summary>Returns a model's preprocessed inputs.</summary>
    public static IReadOnlyList<InputPreprocessing> Of(OnnxModel model) =>
        StepsOf(model)?.Inputs ?? [];

    /// <summary>Returns the steps before and after a model's graph, or null if it has none.</summary>
    public static ModelPreprocessing? StepsOf(OnnxModel model) =>
        model.FindMetadata(ModelPreprocessing.MetadataKey) is { } json
            ? ModelPreprocessing.Parse(json)
            : null;

    /// <summary>Plans the feature that reads a column, and the graph input that it fills.</summary>
    public static (InputPlan Feature, GraphInput Input) Plan(
        TrainableGraph source,
        InputPreprocessing preprocessing,
        string name,
        DatasetColumn column
    )
    {
        var served = new TensorSignature
        {
            Name = preprocessing.Name,
            Datatype = "BYTES",
            Shape = [-1, 1],
            Kind = column.Kind,
            Preprocessed = true,
            Column = column.Name == preprocessing.Name ? null : column.Name,
            Feature = column.Feature,
        };
        if (preprocessing is ImageInput { Resize: var size } image)
        {
            int[] shape = [size.Height, size.Width, size.Channels];
            var unscaled = (ImageTransform)
                GraphInputPlanner.TransformOf(column with { Shape = shape }).Transform;
            return Connect(
                unscaled with
                {
                    Resize = size,
                },
                shape,
                new(Declare(image.Tensor)!, Mask: null, TypeIds: null, PadId: null)
            );
        }

        var text = (TextInput)preprocessing;
        var tokenizer = text.CreateTokenizer();
        var ids = Declare(text.Ids)!;
        var length =
            ids.Shape[1] > 0 ? (int)Math.Min(ids.Shape[1], text.MaxTokens) : text.MaxTokens;
        return Connect(
            new TokenTransform(length)
            {
                Tokenizer = tokenizer,
                Chat = LanguageModelInfo.Find(source.Model)?.Chat,
            },
            [length],
            new(ids, Declare(text.Mask), Declare(text.TypeIds), tokenizer.PadId)
        );

        TensorSignature? Declare(string? tensor) =>
            tensor is null ? null : SignatureOf(source.Index.DeclarationOf(tensor)!);

        (InputPlan, GraphInput) Connect(
            InputTransform transform,
            int[] row,
            GraphPreprocessing tensors
        ) =>
            (
                new InputPlan(
                    name,
                    column.Name,
                    transform,
                    [],
                    row.Aggregate((product, side) => product * side)
                )
                {
                    Source = column,
                },
                new GraphInput(
                    served,
                    1,
                    Array.ConvertAll(row, side => (long)side),
                    IsChannelsFirst: false
                )
                {
                    Preprocessing = tensors,
                }
            );
    }

    /// <summary>Updates a model's metadata after a plan has removed some of its inputs and replaced its outputs.</summary>
    public static void UpdateMetadata(OnnxModel model, GraphPlan plan)
    {
        if (Of(model) is not [_, ..] inputs)
            return;

        var kept = inputs
            .SelectMany(input =>
                plan.Inputs.Where(bound => bound.Fills(input.Tensors()[0]))
                    .Select(bound =>
                        input is TextInput text && bound.Pair is { } second
                            ? text with
                            {
                                Name = bound.Tensor.Name,
                                Pair = second.Name,
                            }
                            : plan.Objective?.Postprocessing?.Adapt(input) ?? input
                    )
            )
            .ToList();
        model.SetMetadata(
            ModelPreprocessing.MetadataKey,
            new ModelPreprocessing([.. kept])
            {
                Outputs =
                    plan.Objective?.Postprocessing is { } step && kept.Count > 0 ? [step] : null,
            }.ToJson()
        );
    }

    /// <summary>Reports the settings that a model which reads image files or tokenizes text does not support.</summary>
    public static void CheckSettings(TrainingConfig config, ModelPlan model, PlanReading reading)
    {
        if (
            model.Inputs.FirstOrDefault(input =>
                input.Transform is TokenTransform or ImageTransform { Resize: not null }
            )
            is not { } raw
        )
            return;

        var subject = $"image files or tokenized text, such as the input '{raw.Name}'";
        if (config.Online is not null)
            reading.ReportKey(
                "online",
                $"online training does not support {subject}; append the rows to the dataset and train with 'rows: new' instead."
            );
        if (config.Privacy is not null)
            reading.ReportKey(
                "privacy",
                $"differentially private training does not support {subject}; store pixels or token IDs in the dataset instead."
            );
    }

    /// <summary>Describes a graph's input or output.</summary>
    public static TensorSignature SignatureOf(ValueInfoProto input) =>
        new()
        {
            Name = input.Name,
            Shape = input.Shape() ?? [],
            Datatype = input.Type() switch
            {
                TensorProto.Types.DataType.Float => "FP32",
                TensorProto.Types.DataType.Double => "FP64",
                var type => type.ToString().ToUpperInvariant(),
            },
        };
}
