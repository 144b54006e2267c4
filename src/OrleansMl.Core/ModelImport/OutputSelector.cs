using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.ModelImport;

/// <summary>Chooses the graph output from which the embedding or the prediction is computed.</summary>
internal sealed class OutputSelector(GraphWrapper graph, ModelConfiguration files, bool isText)
{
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

    public static bool IsVector(InferenceTensor result) =>
        result.Shape is [_] or [_, _] or [_, _, 1, 1] or [_, 1, 1, _];

    public static string Describe(IEnumerable<InferenceTensor> results) =>
        string.Join(
            ", ",
            results
                .Take(9)
                .Select(
                    (result, i) =>
                        i < 8 ? $"'{result.Name}' [{string.Join(", ", result.Shape)}]" : "…"
                )
        );

    /// <exception cref="InvalidInputException">No output fits.</exception>
    public InferenceTensor Choose(IReadOnlyList<InferenceTensor> results)
    {
        if (LanguageModelWrapping.FindLogits(files, results) is { } logits)
            return logits;

        var usable = results.Where(result =>
            result
                is {
                        Datatype: "FP16" or "FP32" or "FP64",
                        Shape: [1, _] or [1, _, _] or [1, _, _, _]
                    }
                    // A deployed model's only logit has no axis of its own.
                    or { Name: "logits", Datatype: "FP16" or "FP32" or "FP64", Shape: [1] }
        );
        if (files.Settings.Output is { } name)
            return usable.FirstOrDefault(result => result.Name == name)
                ?? throw new InvalidInputException(
                    $"output: expected a floating-point output with 2 to 4 dimensions, got '{name}'. The graph returns {Describe(results)}."
                );

        var chosen = usable
            .OrderBy(result => files.Settings.Pooling is not null && IsVector(result))
            .ThenBy(RankOf)
            .FirstOrDefault();
        var isOtherTask =
            chosen is null
            || chosen.Name is "start_logits" or "end_logits"
            || (chosen.Name == "logits" && !IsVector(chosen));
        return isOtherTask
            ? throw new InvalidInputException(
                $"Expected an encoder, a classifier of texts or tokens, or a causal language model, but the graph returns {Describe(results)}. Export the model with 'optimum-cli export onnx --task feature-extraction', or import the ONNX file alone to serve its tensors.{(isText ? "" : " For masks, set 'segmentation: true' in a preprocessing file.")}"
            )
            : chosen!;
    }

    private int RankOf(InferenceTensor result)
    {
        // The tanh pooler of BERT and ViT belongs to a pretraining task, and many checkpoints leave it untrained.
        var isUnreliable =
            result.Name == "pooler_output"
            && (
                (isText && !files.IsSiglip) || graph.Index.ProducerOf(result.Name)?.OpType == "Tanh"
            );
        return isUnreliable
            ? int.MaxValue
            : Preferred.TakeWhile(name => name != result.Name).Count();
    }
}
