using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Embeddings;

/// <summary>Plans <see cref="TextEmbedding"/>. The input is the anchor, and the output's column is its positive.</summary>
internal static class TextEmbeddingPlanner
{
    /// <summary>Returns null when errors were reported.</summary>
    public static PlannedObjective? Plan(TrainingConfig config, ObjectiveRequest request)
    {
        var signature = request.Graph.Signature;
        if (
            request.Features is not [{ Transform: TokenTransform tokens } anchor]
            || request.Inputs[0].Preprocessing?.Mask is null
            || Encoders.InputOf(signature) is null
        )
            return request.Reject(
                "type",
                $"{request.Start.Version} is not a text encoder with a tokenizer and an attention mask. Deploy it with tokenizer=, or import its Hugging Face folder."
            );
        if (FindProblem(config, request, anchor.Column) is { } problem)
            return request.Reject("type", problem);
        if (request.FindTarget(FeatureType.Text) is not { } positive)
            return null;

        request.Encode(
            new TokenEncoding
            {
                Type = TokenEncoding.TextEmbeddingType,
                Columns = [anchor.Column, positive.Name],
            }
        );

        // The new version embeds any text, not only anchors.
        var input = request.Inputs[0];
        if (input.Tensor.Feature is not null)
            request.Notes.Add(
                $"Prediction requests must include '{input.Tensor.Name}': an encoder's input cannot be filled from a feature view."
            );
        request.Inputs[0] = input with
        {
            Tensor = input.Tensor with { Column = null, Feature = null },
        };
        request.Notes.AddRange(Describe(request, anchor.Column, tokens.MaxTokens));

        var embedding = signature.Outputs.First(output => output.Name == Encoders.Output);
        return new PlannedObjective(
            new TextEmbedding(Encoders.Output, Encoders.WidthOf(signature), tokens.MaxTokens)
            {
                IsBatchLevel = true,
            },
            [embedding with { Auxiliary = false }]
        );
    }

    private static string? FindProblem(
        TrainingConfig config,
        ObjectiveRequest request,
        string anchor
    )
    {
        if (config.Privacy is not null)
            return "in-batch negatives compare the rows of a batch, but DP-SGD clips each row's own gradient; remove 'privacy'.";
        if (anchor == request.Output.Column)
            return $"the input and the output both read '{anchor}'; expected a column of anchors and another of their positives.";
        if (request.Columns.Peek(anchor) is { Missing: > 0 } sparse)
            return $"'{anchor}' has missing values in {Plurals.Count(sparse.Missing, "row")}; import the dataset without those rows.";
        if (request.IsRowByRow)
            return $"in-batch negatives need several rows at once, but the batch size of {request.Start.Version} is fixed at 1. Export it with a dynamic batch dimension.";

        return config.Trainer is { BatchSize: 1 } or { EvaluationBatchSize: 1 }
            ? "in-batch negatives need at least 2 rows in trainer.batch_size and trainer.evaluation_batch_size, got 1."
            : null;
    }

    private static IEnumerable<string> Describe(
        ObjectiveRequest request,
        string anchor,
        int maxTokens
    )
    {
        yield return $"Each text in '{anchor}' learns to find its '{request.Output.Column}' among those of its batch, by cosine similarity times {TextEmbedding.Scale}. Batches are never split, and texts are truncated to {maxTokens:N0} tokens.";
        yield return request.Columns.HasRows
            ? $"The reported loss depends on trainer.evaluation_batch_size. The ranking metrics do not: they search all positives in the first {RetrievalEvaluator.MaxRows:N0} rows of a split."
            : "A device's batch needs at least 2 examples. A text that occurs twice in it becomes a false negative, so remove repeated texts.";
    }
}
