using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.LanguageModels;

/// <summary>Next-token prediction. The loss is the mean cross-entropy of the labeled tokens, as in <c>transformers</c>.</summary>
/// <param name="Tensor">The logits, rows × tokens × vocabulary.</param>
public sealed record CausalLanguageModeling(string Tensor) : Objective(Tensor)
{
    internal override TaskEvaluator Evaluator => new LanguageModelEvaluator();

    /// <summary>Plans the task. The input is the prompt, unless it reads the same column as the output. Returns null when errors were reported.</summary>
    internal static PlannedObjective? Plan(ObjectiveRequest request)
    {
        if (
            LanguageModelInfo.Find(request.Graph.Source.Model) is not { } model
            || request.Features is not [{ Transform: TokenTransform tokens } prompt]
        )
            return request.Reject(
                "type",
                $"{request.Start.Version} is not a causal language model with a tokenizer. Deploy it with tokenizer=, or import its Hugging Face folder."
            );
        if (tokens.Tokenizer?.Template.Suffix.Count > 0)
            return request.Reject(
                "type",
                $"{request.Start.Version} appends an end token to every prompt, so its predictions would continue a finished text. Import the model again, without text.add_eos_token."
            );
        if (request.FindTarget(FeatureType.Text) is not { } text)
            return null;

        request.Encode(
            new TokenEncoding
            {
                Type = TokenEncoding.CausalLmType,
                Columns = [.. new[] { prompt.Column, text.Name }.Distinct()],
                EndId = model.EndId,
            }
        );

        var context =
            prompt.Column == text.Name
                ? ""
                : $", after the prompt in '{prompt.Column}', which is excluded from the loss";
        request.Notes.Add(
            $"The model learns to predict the tokens of '{text.Name}'{(model.EndId is null ? "" : " and an end token")}{context}. Examples are truncated to {tokens.MaxTokens:N0} tokens."
        );

        return new PlannedObjective(
            new CausalLanguageModeling(model.Logits),
            request.Graph.Signature.Outputs
        )
        {
            Scores = model.Logits,
        };
    }

    // Shifting the labels instead of the logits spares a copy of the largest tensor.
    internal override Symbol WriteStatistics(ObjectiveGraph graph)
    {
        var labels = graph.Labels;
        var next = labels
            .Slice(1, axis: 1)
            .Apply("Pad", labels.Vector(0, 0, 0, 1), labels.Constant(TokenEncoding.IgnoredLabel));

        return ObjectiveGraph.CrossEntropy(graph.Floats(Tensor), next);
    }
}
