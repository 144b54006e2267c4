using System.Text.Json;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Tasks.LanguageModels;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.ModelImport;

/// <summary>Makes a causal language model return the logits of the token that follows each text.</summary>
internal static class LanguageModelWrapping
{
    private const string Output = LanguageModelInfo.Output;

    private static readonly string[] TokenRoles = ["bos", "eos", "unk", "pad", "sep"];

    /// <summary>Returns whether the files describe such a model.</summary>
    public static bool Applies(ModelConfiguration files) =>
        files.IsForTask("ForCausalLM") || files.IsForTask("LMHeadModel");

    /// <summary>Returns the logits of all positions if the model is a causal language model; otherwise null.</summary>
    public static InferenceTensor? FindLogits(
        ModelConfiguration files,
        IReadOnlyList<InferenceTensor> results
    ) =>
        Applies(files)
            ? results.FirstOrDefault(result => result is { Name: "logits", Shape: [1, _, _] })
            : null;

    /// <summary>Adds the output, and records what training needs.</summary>
    public static void Apply(
        OnnxModel model,
        GraphWrapper graph,
        ModelConfiguration files,
        TextInput text,
        InferenceTensor logits,
        List<string> notes
    )
    {
        var values = graph.Cast(logits.Name, DataType.Float);
        graph.AddOutput(
            Output,
            graph.Node(
                "Flatten",
                [
                    text.Mask is null
                        ? graph.Gather(values, 1, -1)
                        : AtLastToken(graph, values, text.Mask),
                ]
            ),
            logits.Shape[2]
        );
        notes.Add($"'{Output}' scores each token of the vocabulary as the continuation of a text.");

        var configured = files.Model["eos_token_id"];
        var endId = (
            files.SpecialToken("eos") is { } token ? text.CreateTokenizer().IdOf(token) : null
        )
            ?? (
                configured.Kind is JsonValueKind.Array
                    ? configured.Items().Select(id => id.Integer()).FirstOrDefault()
                    : configured.Integer()
            );
        new LanguageModelInfo(logits.Name, endId) { Chat = FindChatTemplate(files, notes) }.WriteTo(
            model
        );
    }

    private static ChatTemplate? FindChatTemplate(ModelConfiguration files, List<string> notes)
    {
        var configured = files.Json("tokenizer_config.json")["chat_template"];
        var source = files.Text(ModelConfiguration.ChatTemplateName)
            ?? (
                configured.Kind is JsonValueKind.Array
                    ? configured
                        .Items()
                        .Where(item => item["name"].Text() is "default")
                        .Select(item => item["template"].Text())
                        .FirstOrDefault()
                    : configured.Text()
            );
        if (source is null)
            return null;

        var date = source.Contains(ChatTemplate.DateFunction, StringComparison.Ordinal)
            ? " Its date is always January 1, 2025."
            : "";
        notes.Add(
            $"A text that is a JSON list of messages is written with the tokenizer's chat template.{date}"
        );
        return new(
            source,
            TokenRoles
                .Where(role => files.SpecialToken(role) is not null)
                .ToDictionary(role => $"{role}_token", role => files.SpecialToken(role)!)
        );
    }

    private static string AtLastToken(GraphWrapper graph, string values, string mask)
    {
        var last = graph.Node(
            "Sub",
            [graph.Along("ReduceSum", graph.Cast(mask, DataType.Float), 1), graph.Scalar(1)]
        );
        return graph.Node(
            "GatherND",
            [values, graph.Cast(last, DataType.Int64)],
            GraphWriter.Integer("batch_dims", 1)
        );
    }
}
