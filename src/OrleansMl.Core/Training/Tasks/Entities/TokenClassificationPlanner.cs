using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Core.Training.Tasks.Entities;

/// <summary>Plans <see cref="TokenClassification"/>: it keeps a token classifier's layer if that knows all entity types, and otherwise adds one.</summary>
internal static class TokenClassificationPlanner
{
    /// <summary>The names under which exporters return an encoder's states.</summary>
    private static readonly string[] StateNames = ["last_hidden_state", "token_embeddings"];

    /// <summary>Returns null when errors were reported.</summary>
    public static PlannedObjective? Plan(ObjectiveRequest request)
    {
        if (
            request.Features is not [{ Transform: TokenTransform tokens } text]
            || request.Inputs[0].Preprocessing?.Mask is null
        )
            return request.Reject(
                "type",
                $"{request.Start.Version} is not a text encoder with a tokenizer and an attention mask. Deploy it with tokenizer=, or import its Hugging Face folder."
            );

        var name = request.Output.Name;
        var input = request.Inputs[0].Tensor.Name;
        if (name == input)
            return request.Reject(
                "name",
                $"'{name}' is the name of the model's input; give the output another name."
            );

        var own = PreprocessedInputs
            .StepsOf(request.Graph.Source.Model)
            ?.Outputs?.OfType<SpanOutput>()
            .FirstOrDefault();
        if (FindTypes(request, own) is not { } types)
            return null;

        var keepsLayer =
            own is not null
            && !types.Except(new TagScheme(own.Tags).Types, StringComparer.Ordinal).Any();
        var spans = new SpanOutput(
            name,
            input,
            SpanOutput.Logits,
            keepsLayer ? own!.Tags : TagScheme.Bio(types)
        )
        {
            JoinsCompounds = request.Columns.HasRows
                ? request.Columns.Peek(request.Output.Column)!.Column.Annotations
                    is ColumnAnnotations.TaggedWords
                : own is { JoinsCompounds: true },
        };
        var objective = keepsLayer
            ? new(own!.Tensor, spans, tokens.MaxTokens)
            : WithNewLayer(request, own, spans, tokens.MaxTokens);
        if (objective is null)
            return request.Reject(
                "type",
                $"the graph of {request.Start.Version} has no tensor with one state per token. Import a model that returns 'last_hidden_state'."
            );

        request.Encode(
            new TokenEncoding
            {
                Type = TokenEncoding.TokenClassificationType,
                Columns = [text.Column, request.Output.Column],
                Tags = new TagScheme(spans.Tags).StandardTags,
                JoinsCompounds = spans.JoinsCompounds ? true : null,
            }
        );
        request.Notes.Add(
            $"{(keepsLayer ? "The model's own layer" : $"A new layer on '{objective.Tensor}'")} tags the words of '{text.Column}' as {GraphText.Names(types)}.{(spans.JoinsCompounds ? " As in the imported file, @name, #tag, URLs and hyphenated words are single words." : "")} Training and its metrics read the first {tokens.MaxTokens:N0} tokens of a text; predictions read all."
        );

        var logits = new TensorSignature
        {
            Name = spans.Tensor,
            Datatype = "FP32",
            Shape = [-1, -1, spans.Tags.Count],
        };
        return new PlannedObjective(objective, [logits])
        {
            Scores = keepsLayer ? objective.Tensor : null,
            NewHead = objective.Layer,
        };
    }

    private static IReadOnlyList<string>? FindTypes(ObjectiveRequest request, SpanOutput? own)
    {
        if (request.FindTarget(FeatureType.Text) is not { } column)
            return null;

        // A federated job has no rows from which labels could be read.
        var found = SpanLabels.Merge(column.Splits.Select(split => split.SpanLabels));
        var types = request.Output.Classes is [_, ..] listed
            ? [.. listed.Distinct(StringComparer.Ordinal)]
            : found ?? (own is null ? [] : new TagScheme(own.Tags).Types);
        if (types.Count is > 0 and <= SpanLabels.Max)
            return types;

        request.Reject(
            "classes",
            types.Count == 0
                ? $"no entity types are known for '{column.Name}'. Import it from a CoNLL file or as lists of spans with start, end and label; in a federated job, list the classes."
                : $"'{column.Name}' has more than {SpanLabels.Max:N0} entity types."
        );
        return null;
    }

    private static TokenClassification? WithNewLayer(
        ObjectiveRequest request,
        SpanOutput? own,
        SpanOutput spans,
        int maxTokens
    )
    {
        var source = request.Graph.Source;
        var states = (own is null ? null : FinalLayer.Find(source.Index, own.Tensor)?.Features)
            ?? Array.Find(StateNames, name => source.Index.ProducerOf(name) is not null)
            ?? source
                .Index.NodesFor(source.FloatOutputs)
                .LastOrDefault(node => node.OpType == "LayerNormalization")
                ?.Output[0];

        // Only a worker can measure the states. A silo plans with any width.
        return
            states is not null
            && (request.Graph.Measure?.Invoke(request.Inputs, states) ?? [1, 1]) is [_, var width]
            ? new(states, spans, maxTokens)
            {
                Layer = new LinearLayer((int)width, spans.Tags.Count),
            }
            : null;
    }
}
