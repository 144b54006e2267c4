using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.FineTuning;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;
using static OrleansMl.Core.ModelImport.OutputSelector;

namespace OrleansMl.Core.ModelImport;

/// <summary>Replaces a graph's outputs with an embedding and, for a classifier, its probabilities.</summary>
internal sealed class OutputWrapping(
    GraphWrapper graph,
    ModelConfiguration files,
    WrappedInput input,
    List<string> notes
)
{
    public const string Probabilities = "probabilities";
    public const string Scores = "scores";

    private static readonly string[] EmbeddingWords = ["embed", "feature", "pool", "hidden"];

    private readonly PreprocessingDocument _settings = files.Settings;
    private readonly SentenceModules _modules = new(files);
    private readonly TextInput? _text = input.Preprocessing as TextInput;

    /// <summary>Adds the outputs, and returns the class labels from the model's files.</summary>
    /// <param name="results">The original outputs for one row. Files often leave their shapes undeclared.</param>
    /// <param name="task">The task that the caller declared, or <c>unknown</c>.</param>
    public IReadOnlyList<string> Apply(IReadOnlyList<InferenceTensor> results, string task)
    {
        var result = new OutputSelector(graph, files, _text is not null).Choose(results);
        if (results.Count > 1)
            notes.Add(
                $"The graph's other outputs were removed: {Describe(results.Where(other => other.Name != result.Name))}."
            );
        if (!IsVector(result))
        {
            AddPooled(result);
            return [];
        }
        if (_settings.Pooling is not null && result.Shape.Count == 2)
            throw new InvalidInputException(
                $"The output {Describe([result])} is already one vector per row. Remove 'pooling' from the preprocessing file."
            );

        if (_text is not null && !_modules.IncludesPrompt)
            notes.Add(
                $"Assumed that the graph's own pooling in '{result.Name}' is right, although it probably includes the prompt and the model has include_prompt: false (pooling)."
            );

        var width = result.Shape.Max();
        var logits = FinalLayer.LogitsOf(graph.Index, result.Name);
        var layer = FinalLayer.Find(graph.Index, logits);
        var isPrediction = task != "unknown" || result.Name == "logits" || logits != result.Name;
        var looksLikeOne =
            layer is not null
            && !EmbeddingWords.Any(word =>
                result.Name.Contains(word, StringComparison.OrdinalIgnoreCase)
            );
        if (_settings.Output is not null || !(isPrediction || looksLikeOne))
        {
            AddEmbedding(result.Name, width, $"the graph's output '{result.Name}'");
            return [];
        }
        if (!isPrediction)
            notes.Add(
                $"Assumed that '{result.Name}' holds predictions instead of an embedding, because a dense layer computes it (output)."
            );

        var labels = AddPrediction(result.Name, logits, width, task);
        if (_text?.Pair is not null)
            return labels;
        if (_text is not null && width == 1)
            notes.Add(
                "The version scores single texts. If the model is a cross-encoder, import it with text.pairs: true in a preprocessing file."
            );

        if (layer?.Outputs == width)
            AddEmbedding(layer.Features, layer.Inputs, "the input of the final dense layer");
        else
            notes.Add(
                "The model cannot be used as an encoder, because its final dense layer was not found."
            );
        return labels;
    }

    private string ToRows(string tensor) =>
        graph.Node("Flatten", [graph.Cast(tensor, DataType.Float)]);

    private string[] AddPrediction(string output, string logits, long width, string task)
    {
        var problem = files.Model["problem_type"].Text();
        if (problem == "multi_label_classification")
        {
            graph.AddOutput(Scores, graph.Node("Sigmoid", [ToRows(logits)]), width);
            notes.Add(
                $"'{Scores}' holds an independent probability for each label, in the order of id2label in config.json."
            );
            return [];
        }

        var endsInSigmoid =
            logits != output
            && !graph.Index.UsesOf(logits).Any(use => use.Node.OpType is "Softmax" or "LogSoftmax");
        if (width == 1 || endsInSigmoid || task == "regression" || problem == "regression")
        {
            graph.AddOutput(Scores, ToRows(output), width);
            notes.Add($"'{Scores}' is the graph's output '{output}'.");
            return [];
        }

        graph.AddOutput(Probabilities, graph.Node("Softmax", [ToRows(logits)]), width);
        notes.Add($"'{Probabilities}' is the softmax of the graph's tensor '{logits}'.");
        var labels = files.Labels();
        return labels.Length == 0 || labels.Length == width
            ? labels
            : throw new InvalidInputException(
                $"config.json has {labels.Length} labels in id2label, but the output '{output}' has {width} scores."
            );
    }

    private void AddPooled(InferenceTensor result)
    {
        var stated = _settings.Pooling ?? _modules.ReadPooling();
        var mode = stated
            ?? (files.Model["model_type"].Text() is "vit" or "deit" or "dinov2" ? "cls" : "mean");
        if (stated is null)
            notes.Add(
                $"Assumed {mode} pooling, because the model has no pooling configuration (pooling)."
            );
        if (
            _text is not null
            && (result.Shape is not [_, var tokens, _] || tokens != input.TestShape[1])
        )
            throw new InvalidInputException(
                $"Expected one vector for each of {input.TestShape[1]} tokens, but the graph returns {Describe([result])}. Choose another output with 'output' in a preprocessing file."
            );

        var isMap = result.Shape.Count == 4;
        if (isMap && mode is ("cls" or "last"))
            throw new InvalidInputException(
                $"pooling: expected mean or max for the feature map {Describe([result])}, got {mode}."
            );

        long[] axes =
            !isMap ? [1]
            : input.IsChannelsLast ? [1, 2]
            : [2, 3];
        var values = graph.Cast(result.Name, DataType.Float);
        var pooled = mode switch
        {
            "cls" => graph.Gather(values, 1, 0),
            _ when FindPooledTokens(mode) is { } mask => PoolTokens(values, mask, mode),
            "last" => graph.Gather(values, 1, -1),
            _ => graph.Along(mode == "max" ? "ReduceMax" : "ReduceMean", values, axes),
        };
        AddEmbedding(
            pooled,
            axes[0] == 1 ? result.Shape[^1] : result.Shape[1],
            $"the {mode} pooling of '{result.Name}'",
            usuallyNormalized: _text is not null
        );
    }

    /// <summary>Returns 1 for each token to pool and 0 for the others, or null if all positions count.</summary>
    private string? FindPooledTokens(string mode)
    {
        var mask = _text?.Mask is { } name ? graph.Cast(name, DataType.Float) : null;
        if (_text is null || mode is "last" || _modules.IncludesPrompt)
            return mask;

        notes.Add(
            _text.Prompt is not null
                ? "The prompt's tokens are not pooled (include_prompt: false)."
                : $"The model does not pool its prompt (include_prompt: false), but {(input.Prompts.Count > 0 ? "only those in config_sentence_transformers.json are" : "no prompt is")} recognized at the start of a text. Any other prompt would be pooled, so set it as text.prompt in a preprocessing file."
        );
        return PromptMask.Exclude(graph, _text.Ids, mask, input.Prompts);
    }

    private string PoolTokens(string values, string mask, string mode)
    {
        var weights = graph.Along("Unsqueeze", mask, 2);
        if (mode == "max")
        {
            var penalty = graph.Node(
                "Mul",
                [graph.Node("Sub", [graph.Scalar(1), weights]), graph.Scalar(1e9f)]
            );
            return graph.Along("ReduceMax", graph.Node("Sub", [values, penalty]), 1);
        }
        if (mode == "last")
        {
            // Counted from the end, only the last token has a position below 2.
            var fromEnd = graph.CumulativeSum(weights, "reverse");
            weights = graph.Node(
                "Mul",
                [weights, graph.Node("Relu", [graph.Node("Sub", [graph.Scalar(2), fromEnd])])]
            );
        }

        var sum = graph.Along("ReduceSum", graph.Node("Mul", [values, weights]), 1);
        return graph.Node(
            "Div",
            [sum, graph.Node("Add", [graph.Along("ReduceSum", weights, 1), graph.Scalar(1e-9f)])]
        );
    }

    private void AddEmbedding(
        string tensor,
        long width,
        string description,
        bool usuallyNormalized = false
    )
    {
        var stated = _settings.Normalize ?? _modules.Normalizes;
        if (stated is null && usuallyNormalized)
            notes.Add(
                "Assumed embeddings of unit length, because the model has no modules.json (normalize)."
            );

        tensor = ToRows(tensor);
        if (stated ?? usuallyNormalized)
        {
            var squares = graph.Node(
                "Add",
                [graph.Along("ReduceSumSquare", tensor, 1), graph.Scalar(1e-24f)]
            );
            tensor = graph.Node("Div", [tensor, graph.Node("Sqrt", [squares])]);
            description += ", scaled to unit length";
        }
        graph.AddOutput(Encoders.Output, tensor, width);
        notes.Add($"'{Encoders.Output}' is {description}.");
    }
}
