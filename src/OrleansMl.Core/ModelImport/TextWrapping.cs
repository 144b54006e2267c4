using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Tokenizers;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.ModelImport;

/// <summary>Connects a tokenizer to a graph's inputs.</summary>
internal static class TextWrapping
{
    private const int DefaultMaxTokens = 512;

    /// <summary>The memory for attention grows quadratically, so a higher limit must be requested and is not tested.</summary>
    private const int SafeMaxTokens = 2048;

    public static WrappedInput Apply(
        GraphWrapper graph,
        ModelConfiguration files,
        List<string> notes
    )
    {
        var settings = files.Settings.Text ?? new TextSettings();
        var ids =
            Find(graph, settings.Ids, "input_ids") ?? (graph.Inputs is [var only] ? only : null);
        var mask = Find(graph, settings.Mask, "attention_mask", "input_mask");
        var types = Find(graph, settings.TypeIds, "token_type_ids", "segment_ids");
        var positions = mask is null ? null : Find(graph, given: null, "position_ids");
        if (ids is null || graph.Inputs.Except([ids, mask, types, positions]).Any())
            throw new InvalidInputException(
                $"Expected the inputs input_ids and optionally attention_mask and token_type_ids, but the graph takes {graph.DescribeInputs()}. Name them with text.ids, text.mask and text.type_ids in a preprocessing file."
            );

        if (positions is not null)
        {
            graph.Feed(
                positions,
                graph.CumulativeSum(graph.Cast(mask!.Name, DataType.Int64), "exclusive")
            );
            notes.Add("The graph's input 'position_ids' counts the tokens from 0.");
        }

        var (json, tokenizer) = new TokenizerFiles(files, notes).Read();
        CheckVocabulary(graph.Index, ids.Name, tokenizer, notes);
        var fixedLength = int.CreateSaturating(ids.Shape()![1]);
        var (maxTokens, source) = FindLimit(graph.Index, files, tokenizer);
        if (fixedLength > 0 && (fixedLength < maxTokens || source is null))
            (maxTokens, source) = (fixedLength, "the graph's fixed length");

        var reason = "the model's files state none";
        if (maxTokens > SafeMaxTokens && fixedLength < 0 && settings.MaxTokens is null)
        {
            reason =
                $"one text of the {maxTokens:N0} that the model allows can take gigabytes of memory";
            (maxTokens, source) = (SafeMaxTokens, null);
        }
        if (maxTokens <= tokenizer.SpecialTokenCount)
            throw new InvalidInputException(
                $"The limit of {maxTokens} tokens from {source} must exceed the tokenizer's {tokenizer.SpecialTokenCount} special tokens."
            );

        notes.Add(
            $"Texts are tokenized with {tokenizer.Algorithm} and truncated to {maxTokens:N0} tokens{(source is null ? "" : $", following {source}")}."
        );
        if (source is null)
            notes.Add(
                $"Assumed a limit of {maxTokens:N0} tokens, because {reason} (text.max_tokens)."
            );

        var prompts = files
            .Json("config_sentence_transformers.json")["prompts"]
            .Entries()
            .Where(prompt => prompt.Value.Text() is { Length: > 0 })
            .ToList();
        if (prompts.Count > 0)
            notes.Add(
                $"The model's prompts are not added automatically. Begin each text with one from config_sentence_transformers.json, such as '{prompts[0].Key}'."
            );

        var input = new TextInput("text", json, maxTokens, ids.Name, mask?.Name, types?.Name);
        input.Validate();
        return new(input, [1, fixedLength > 0 ? fixedLength : Math.Min(maxTokens, SafeMaxTokens)]);
    }

    private static ValueInfoProto? Find(GraphWrapper graph, string? given, params string[] usual) =>
        given is null
            ? graph.Inputs.FirstOrDefault(input => usual.Contains(input.Name))
            : graph.Inputs.FirstOrDefault(input => input.Name == given)
                ?? throw new InvalidInputException(
                    $"The preprocessing file names the input '{given}', but the graph takes {graph.DescribeInputs()}."
                );

    private static void CheckVocabulary(
        GraphIndex index,
        string ids,
        TextTokenizer tokenizer,
        List<string> notes
    )
    {
        var table = index
            .UsesOf(ids)
            .Where(use => use is ({ OpType: "Gather" }, 1))
            .Select(use => index.InitializerOf(use.Node.Input[0]))
            .FirstOrDefault();
        if (table is not { Dims: [var rows, _] })
            return;

        var tokens = tokenizer.VocabularySize;
        var mismatch =
            $"The tokenizer has {tokens:N0} tokens, but the graph's table '{table.Name}' has {rows:N0} rows. Check that they belong to the same model.";
        if (tokens > rows)
            throw new InvalidInputException(mismatch);

        // Tables are often padded to a round size.
        if (tokens < 0.98 * rows)
            notes.Add(mismatch);
    }

    private static (int Tokens, string? Source) FindLimit(
        GraphIndex index,
        ModelConfiguration files,
        TextTokenizer tokenizer
    )
    {
        if (files.Settings.Text?.MaxTokens is { } given)
            return (given, "the preprocessing file");

        // RoBERTa and its relatives number their positions from 2, after the padding token's ID.
        var reserved = tokenizer.IdOf("<pad>") == 1 ? 2 : 0;
        var table = index
            .Names.Where(name =>
                name.EndsWith("position_embeddings.weight", StringComparison.Ordinal)
            )
            .Select(index.InitializerOf)
            .FirstOrDefault();
        var trained = files.Json("sentence_bert_config.json")["max_seq_length"];
        var stated = trained.Exists
            ? trained
            : files.Json("tokenizer_config.json")["model_max_length"];
        (int? Tokens, string Source)[] limits =
        [
            (stated.Integer(), stated.File),
            (files.Model["max_position_embeddings"].Integer() - reserved, files.Model.File),
            (
                table is { Dims: [var rows, _] } ? int.CreateSaturating(rows) - reserved : null,
                "the graph's position embeddings"
            ),
        ];
        return limits
            .Where(limit => limit.Tokens is > 0 and < int.MaxValue)
            .DefaultIfEmpty()
            .MinBy(limit => limit.Tokens) switch
        {
            (null, _) => (DefaultMaxTokens, null),
            ({ } tokens, var source) => (tokens, source),
        };
    }
}
