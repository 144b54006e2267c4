using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Tasks.Rerankers;

/// <summary>Plans <see cref="Reranking"/>: it keeps a cross-encoder's layer, and adds one to an encoder.</summary>
internal static class RerankingPlanner
{
    /// <summary>Reports inputs that are not two texts, and a cross-encoder that is to be trained on anything else.</summary>
    public static void Check(TrainingConfig config, ModelStart start, PlanReading reading)
    {
        var steps = PreprocessedInputs.Of(start.Graph!.Source.Model);
        if (config.Outputs is not [{ Type: FeatureType.Reranking }])
        {
            if (steps is [TextInput { Pair: not null }])
                reading.ReportKey(
                    "start_from",
                    $"{start.Version} is a cross-encoder, which reads pairs of texts; train it with an output of type: reranking."
                );
            return;
        }

        if (config.Privacy is not null)
            reading.ReportKey(
                "privacy",
                "differentially private training does not support tokenized text; remove this setting."
            );
        if (steps is not [TextInput { Mask: not null }])
            reading.ReportKey(
                "start_from",
                $"{start.Version} is not a text model with a tokenizer and an attention mask. Deploy it with tokenizer=, or import its Hugging Face folder."
            );
        if (
            config.Inputs
                is not [{ Type: FeatureType.Text } query, { Type: FeatureType.Text } passage]
            || query.Column == passage.Column
        )
            reading.ReportKey(
                "input_features",
                $"reranking takes two text columns, the query and then the passage, but got {(config.Inputs.Count == 0 ? "none" : GraphText.Names(config.Inputs.Select(input => input.Column)))}."
            );
    }

    /// <summary>Returns the configuration with the features that fill graph inputs. A passage joins its query's tokens instead.</summary>
    public static TrainingConfig WithoutPassage(TrainingConfig config) =>
        config.Outputs is [{ Type: FeatureType.Reranking }]
            ? config with
            {
                InputFeatures = config.InputFeatures with { Listed = [config.Inputs[0]] },
            }
            : config;

    /// <summary>Returns null when errors were reported.</summary>
    public static PlannedObjective? Plan(TrainingConfig config, ObjectiveRequest request)
    {
        var query = config.Inputs[0];
        var passage = config.Inputs[1];
        if (
            FindPassage(config, request) is not { } second
            || !HasRelevance(request)
            || !CanJoinTexts(request)
            || CreateObjective(config, request) is not { } objective
        )
            return null;

        request.Encode(
            new TokenEncoding
            {
                Type = TokenEncoding.RerankingType,
                Columns = [query.Column, passage.Column, request.Output.Column],
            }
        );
        var input = request.Inputs[0];
        request.Inputs[0] = input with
        {
            Tensor = Serve(query),
            Pair = Serve(passage) with
            {
                AllowsMissing = second.MayBeMissing,
                Feature = second.Column.Feature,
            },
        };
        request.Notes.AddRange(Describe(request, objective));

        var score = new TensorSignature
        {
            Name = objective.Name,
            Datatype = "FP32",
            Shape = [-1],
        };
        return new PlannedObjective(objective, [score])
        {
            Scores = objective.Layer is null ? objective.Tensor : null,
            NewHead = objective.Layer,
        };

        TensorSignature Serve(InputFeatureConfig feature) =>
            input.Tensor with
            {
                Name = feature.Name,
                Column = feature.Column == feature.Name ? null : feature.Column,
            };
    }

    private static PlannedColumn? FindPassage(TrainingConfig config, ObjectiveRequest request)
    {
        const string Path = "input_features[1]";
        var column = request.Columns.Find(config.Inputs[1].Column, FeatureType.Text, Path);
        return config.HasKey($"{Path}.preprocessing") || config.HasKey($"{Path}.encoder")
            ? column?.Reject<PlannedColumn>(
                "name",
                "the model has its own preprocessing; remove 'preprocessing' and 'encoder'."
            )
            : column;
    }

    private static bool HasRelevance(ObjectiveRequest request)
    {
        const string Expected = "expected a relevance of true, false or 0 to 1";
        var name = request.Output.Column;
        var kind = request.Columns.KindOf(request.Output.Column);
        if (kind is not (null or ColumnKind.Boolean or ColumnKind.Integer or ColumnKind.Number))
        {
            request.Reject(
                "column",
                $"{Expected}, but '{name}' contains neither booleans nor numbers."
            );
            return false;
        }

        if (
            request.FindTarget(kind is ColumnKind.Boolean ? FeatureType.Binary : FeatureType.Number)
            is not { } column
        )
            return false;

        var low = column.Splits.Min(split => split.Minimum);
        var high = column.Splits.Max(split => split.Maximum);
        if (!(low < 0 || high > 1))
            return true;

        request.Reject(
            "column",
            $"{Expected}, but '{name}' ranges from {low} to {high}; scale it."
        );
        return false;
    }

    private static bool CanJoinTexts(ObjectiveRequest request)
    {
        var tokens = (TokenTransform)request.Features[0].Transform;
        try
        {
            var (_, types) = tokens.Tokenizer!.EncodePair("a", "a", tokens.MaxTokens);
            if (request.Inputs[0].Preprocessing!.TypeIds is null && types.Any(type => type != 0))
                request.Notes.Add(
                    "The graph takes no token types, so only special tokens separate the texts. If the model has them, as BERT does, export it with token_type_ids."
                );
            return true;
        }
        catch (InvalidInputException error)
        {
            request.Reject("type", error.Message);
            return false;
        }
    }

    private static Reranking? CreateObjective(TrainingConfig config, ObjectiveRequest request)
    {
        var signature = request.Graph.Signature;
        var index = request.Graph.Source.Index;
        var name = request.Output.Name;
        var earlier = (request.Start.Plan.Graph?.Objective as Reranking)?.Name;
        if (
            name != earlier
            && (index.Names.Contains(name) || config.Inputs.Any(input => input.Name == name))
        )
        {
            request.Reject(
                "name",
                $"the model already has a tensor named '{name}'; give the output another name."
            );
            return null;
        }

        var own = earlier
            ?? signature
                .Outputs.FirstOrDefault(output =>
                    output is { Name: "scores", Datatype: "FP32", Shape: [_, 1] }
                )
                ?.Name;
        if (own is not null)
            return new(FinalLayer.LogitsOf(index, own), name);

        if (Encoders.WidthOf(signature) is not (> 0 and var width))
        {
            request.Reject(
                "type",
                $"{request.Start.Version} returns neither one score nor an '{Encoders.Output}'; start from a cross-encoder or a text encoder."
            );
            return null;
        }

        // A vector of unit length would keep the logit small for many steps.
        var pooled =
            index.ProducerOf(Encoders.Output) is { OpType: "Div", Input: [var vector, var norm] }
            && index.ProducerOf(norm)?.OpType == "Sqrt"
                ? vector
                : Encoders.Output;
        return new(pooled, name) { Layer = new LinearLayer(width, 1) };
    }

    private static IEnumerable<string> Describe(ObjectiveRequest request, Reranking objective)
    {
        var tokens = (TokenTransform)request.Features[0].Transform;
        var query = tokens.Encoding!.Columns[0];
        var passage = tokens.Encoding.Columns[1];
        yield return $"{(objective.Layer is null ? "The model's own layer" : "A new layer on the model's pooled states")} scores the passage in '{passage}' for the query in '{query}'. Pairs are truncated to {tokens.MaxTokens:N0} tokens, the longer text first.";

        if (request.Columns is { HasRows: true, Group: null })
            yield return $"The ranking metrics compare a query's passages within a split, and skip queries whose passages are equally relevant. To keep each query in one split, import the dataset with --group {query}.";
    }
}
