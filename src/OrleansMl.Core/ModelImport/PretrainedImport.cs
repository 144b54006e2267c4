using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.ModelImport;

/// <summary>Turns an image or text model into one file that takes image files or plain text.</summary>
/// <param name="engine">The engine that tests the graphs.</param>
/// <param name="open">Opens a file for reading.</param>
/// <param name="create">Creates a file.</param>
public sealed class PretrainedImport(
    IInferenceEngine engine,
    Func<string, Stream> open,
    Func<string, Stream> create
)
{
    /// <summary>The caller's class names, which the file stores instead of those in <c>config.json</c>.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>Marks the embedding of a wrapped classifier, so that it is not read as a prediction.</summary>
    public static ModelSignature WithAuxiliaryEmbedding(ModelSignature signature) =>
        Encoders.InputOf(signature) is not null
        && signature.Outputs[0].Name is OutputWrapping.Probabilities or OutputWrapping.Scores
            ? signature with
            {
                Outputs =
                [
                    .. signature.Outputs.Select(output =>
                        output.Name == Encoders.Output ? output with { Auxiliary = true } : output
                    ),
                ],
            }
            : signature;

    /// <summary>Writes and tests the wrapped model. Its notes state every step and assumption. Blocks for seconds.</summary>
    /// <param name="model">The model as the engine read it.</param>
    /// <param name="files">The description of its preprocessing.</param>
    /// <param name="task">The task that the caller declared, or <c>unknown</c>.</param>
    /// <param name="target">The path of the new file.</param>
    /// <returns>The wrapped model, and the class labels from its files.</returns>
    /// <exception cref="InvalidInputException">The description is incomplete, unsupported or does not fit the graph.</exception>
    public (ForeignModel Model, IReadOnlyList<string> Labels) Wrap(
        ForeignModel model,
        ModelConfiguration files,
        string task,
        string target
    )
    {
        if (model.Signature.Inputs.Any(input => input.Preprocessed))
            throw new InvalidInputException(
                "The ONNX file already contains its preprocessing. Import the file alone."
            );

        List<string> notes = [];
        var labels = Write(model, files, task, target, notes);
        var wrapped = engine.Read(
            [new ModelSourceFile("the model with its preprocessing", target)],
            ""
        );
        if (wrapped.Refusal is { } reason)
            throw new InvalidInputException(
                $"The model failed a test run with its preprocessing: {reason}"
            );

        var assumed = notes.ToLookup(note => note.StartsWith("Assumed", StringComparison.Ordinal));
        notes = [.. model.Notes, .. assumed[false], .. assumed[true]];
        if (assumed.Contains(key: true))
            notes.Add(
                "To change an assumption, set the key in parentheses in a preprocessing file (--preprocessing FILE)."
            );
        return (
            wrapped with
            {
                OriginalPath = model.OriginalPath ?? model.Path,
                FixedBatch = model.FixedBatch,
                Notes = notes,
            },
            labels
        );
    }

    private static WrappedInput WrapInput(
        GraphWrapper graph,
        ModelConfiguration files,
        IInferenceSession session,
        List<string> notes
    )
    {
        var isImage = graph.Inputs is [var only] && only.Shape() is { Count: 4 };
        var isText =
            graph.Inputs.All(input => input.Shape() is { Count: 2 })
            && graph.Inputs.Any(input => !input.Type().IsFloat());
        if (!isImage && !isText)
            throw new InvalidInputException(
                $"Preprocessing needs a graph that takes either one image or token IDs, but this one takes {graph.DescribeInputs()}. For a model with several encoders, such as CLIP, choose the file of one (--onnx-file). To serve the graph's own tensors, import the ONNX file alone."
            );
        if (isImage ? files.Settings.Text is not null : files.Settings.Image is not null)
            throw new InvalidInputException(
                $"The preprocessing file has the section '{(isImage ? "text" : "image")}', but the graph takes {(isImage ? "an image" : "tokens")}: {graph.DescribeInputs()}."
            );
        if (graph.Inputs[0].Shape() is [> 1 and var rows, ..])
            throw new InvalidInputException(
                $"The graph's batch size is fixed at {rows}. Export the model with a batch size of 1 or a dynamic one."
            );

        return isImage
            ? ImageWrapping.Apply(graph, files, notes)
            : TextWrapping.Apply(graph, files, session, notes);
    }

    private IReadOnlyList<string> Write(
        ForeignModel model,
        ModelConfiguration files,
        string task,
        string target,
        List<string> notes
    )
    {
        try
        {
            var onnx = OnnxModel.Read(() => open(model.Path));
            var graph = new GraphWrapper(onnx);
            using var session = engine.Load(model.Path, model.Signature);
            var input = WrapInput(graph, files, session, notes);

            var results = TestRun(session, input);
            IReadOnlyList<string> labels = [];
            var steps = new ModelPreprocessing([input.Preprocessing]);
            if (
                input.Preprocessing is TextInput prompt
                && LanguageModelWrapping.FindLogits(files, results) is { } logits
            )
                LanguageModelWrapping.Apply(onnx, graph, files, prompt, logits, notes);
            else if (WrapTokenClassifier(graph, files, input, results, notes) is { } spans)
                steps = steps with { Outputs = [spans] };
            else if (SegmenterWrapping.Applies(files))
                steps = steps with
                {
                    Outputs = [WrapSegmenter(graph, files, input, results, notes)],
                };
            else
                labels = new OutputWrapping(graph, files, input, notes).Apply(results, task);

            graph.Complete();
            if (SegmenterWrapping.ReducesLabels(files))
                onnx.SetMetadata(MaskOutput.ReducedLabelsKey, "true");
            onnx.SetMetadata(ModelPreprocessing.MetadataKey, steps.ToJson());

            if ((Labels.Count > 0 ? Labels : labels) is [_, ..] names)
                StoredLabels.Write(onnx, names);

            using var file = create(target);
            onnx.Write(file);
            return labels;
        }
        catch (InvalidDataException error)
        {
            throw new InvalidInputException(
                $"Preprocessing cannot be added to the model, because {error.Message}",
                error
            );
        }
    }

    private SpanOutput? WrapTokenClassifier(
        GraphWrapper graph,
        ModelConfiguration files,
        WrappedInput input,
        IReadOnlyList<InferenceTensor> results,
        List<string> notes
    )
    {
        if (
            input.Preprocessing is not TextInput text
            || TokenClassifierWrapping.FindLogits(files, results) is not { } logits
        )
            return null;

        if (Labels.Count > 0)
            throw new InvalidInputException(
                "A token classifier's tags are those of id2label in config.json. Omit the labels."
            );

        return TokenClassifierWrapping.Apply(graph, files, text, logits, notes);
    }

    private MaskOutput WrapSegmenter(
        GraphWrapper graph,
        ModelConfiguration files,
        WrappedInput input,
        IReadOnlyList<InferenceTensor> results,
        List<string> notes
    ) =>
        Labels.Count > 0
            ? throw new InvalidInputException(
                "A segmentation model's classes are those of id2label in config.json, or those that a training lists. Omit the labels."
            )
            : SegmenterWrapping.Apply(graph, files, input, results, notes);

    private static IReadOnlyList<InferenceTensor> TestRun(
        IInferenceSession session,
        WrappedInput input
    )
    {
        var text = input.Preprocessing as TextInput;
        var zeros = session
            .Signature.Inputs.Where(tensor => !tensor.Optional)
            .Select(tensor => BlankTensor.Of(tensor, input.TestShape));
        try
        {
            return session.Run(
                [
                    .. zeros.Select(tensor =>
                        tensor.Name == text?.Mask ? ProbeValues.Ones(tensor) : tensor
                    ),
                ],
                []
            );
        }
        catch (InvalidInputException error)
        {
            throw new InvalidInputException(
                $"The graph rejected an input of shape [{string.Join(", ", input.TestShape)}]. Set {(text is null ? "image.size" : "a lower text.max_tokens")} in a preprocessing file. The error was: {error.Message}",
                error
            );
        }
    }
}
