using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.FineTuning;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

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

    private static readonly string[] Preferred =
    [
        "sentence_embedding",
        "logits",
        "image_embeds",
        "text_embeds",
        "embedding",
        "embeddings",
        "pooler_output",
        "token_embeddings",
        "last_hidden_state",
    ];
    private static readonly string[] EmbeddingWords = ["embed", "feature", "pool", "hidden"];

    private readonly PreprocessingDocument _settings = files.Settings;
    private readonly SentenceModules _modules = new(files);
    private readonly TextInput? _text = input.Preprocessing as TextInput;

    /// <summary>Adds the outputs, and returns the class labels from the model's files.</summary>
    /// <param name="results">The original outputs for one row. Files often leave their shapes undeclared.</param>
    /// <param name="task">The task that the caller declared, or <c>unknown</c>.</param>
    public IReadOnlyList<string> Apply(IReadOnlyList<InferenceTensor> results, string task)
    {
        var result = Choose(results);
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
        if (layer?.Outputs == width)
            AddEmbedding(layer.Features, layer.Inputs, "the input of the final dense layer");
        else
            notes.Add(
                "The model cannot be used as an encoder, because its final dense layer was not found."
            );
        return labels;
    }

    private static bool IsVector(InferenceTensor result) =>
        result.Shape is [_, _] or [_, _, 1, 1] or [_, 1, 1, _];

    private static string Describe(IEnumerable<InferenceTensor> results) =>
        string.Join(
            ", ",
            results
                .Take(9)
                .Select(
                    (result, i) =>
                        i < 8 ? $"'{result.Name}' [{string.Join(", ", result.Shape)}]" : "…"
                )
        );

    private InferenceTensor Choose(IReadOnlyList<InferenceTensor> results)
    {
        var usable = results.Where(result =>
            result
                is {
                    Datatype: "FP16" or "FP32" or "FP64",
                    Shape: [1, _] or [1, _, _] or [1, _, _, _]
                }
        );
        if (_settings.Output is { } name)
            return usable.FirstOrDefault(result => result.Name == name)
                ?? throw new InvalidInputException(
                    $"output: expected a floating-point output with 2 to 4 dimensions, got '{name}'. The graph returns {Describe(results)}."
                );

        var chosen = usable
            .OrderBy(result => _settings.Pooling is not null && IsVector(result))
            .ThenBy(RankOf)
            .FirstOrDefault();
        var isOtherTask =
            chosen is null
            || chosen.Name is "start_logits" or "end_logits"
            || (chosen.Name == "logits" && !IsVector(chosen));
        return isOtherTask
            ? throw new InvalidInputException(
                $"Expected an encoder or a classifier, but the graph returns {Describe(results)}. Export the model with 'optimum-cli export onnx --task feature-extraction', or import the ONNX file alone to serve its tensors."
            )
            : chosen!;
    }

    private int RankOf(InferenceTensor result)
    {
        // The tanh pooler of BERT and ViT belongs to a pretraining task, and many checkpoints leave it untrained.
        var isUnreliable =
            result.Name == "pooler_output"
            && (_text is not null || graph.Index.ProducerOf(result.Name)?.OpType == "Tanh");
        return isUnreliable
            ? int.MaxValue
            : Preferred.TakeWhile(name => name != result.Name).Count();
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
        var mode =
            stated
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
            _ when _text?.Mask is { } mask => PoolTokens(values, mask, mode),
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

    /// <summary>Pools the tokens that are not padding.</summary>
    private string PoolTokens(string values, string mask, string mode)
    {
        var weights = graph.Along("Unsqueeze", graph.Cast(mask, DataType.Float), 2);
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
