using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Inference;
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
        IInferenceSession session,
        List<string> notes
    )
    {
        var inputs = TokenGraphInputs.Of(graph, files.Settings.Text ?? new TextSettings());
        var (ids, mask, types, positions) = inputs;
        if (positions is not null)
        {
            graph.Feed(
                positions,
                graph.CumulativeSum(graph.Cast(mask!.Name, DataType.Int64), "exclusive")
            );
            notes.Add("The graph's input 'position_ids' counts the tokens from 0.");
        }

        var (file, tokenizer) = new TokenizerFiles(files, notes).Read();
        CheckVocabulary(graph.Index, ids.Name, tokenizer, notes);
        var limit = FindLimit(graph.Index, files, tokenizer);
        var probe = new PaddingProbe(session, inputs, tokenizer, new(graph, files, isText: true));
        var padding = TextPadding.Find(files, file, tokenizer, inputs, probe, limit);
        padding.WriteTo(file, files);
        var maxTokens = ChooseMaxTokens(files, tokenizer, limit, padding.Length, notes);
        if (padding.Length is { } length)
        {
            if (ids.Shape()![1] <= 0)
                notes.Add($"Every text is padded to {length:N0} tokens (text.padding).");
            inputs.FixLength(length);
        }
        else if (mask is not null && !padding.IsHarmless)
        {
            // Serving, training and devices never pad the texts of a graph without a mask.
            graph.Feed(mask, graph.Node("Equal", [ids.Name, ids.Name]));
            mask = null;
            notes.Add(
                "Texts are not padded, because padding changed the result of a test run. Serving runs them one at a time."
            );
        }

        var prompts = new TextPrompts(files, tokenizer);
        var input = prompts.Apply(
            new("text", TokenizerFiles.ToJson(file), maxTokens, ids.Name, mask?.Name, types?.Name),
            notes
        );
        if (files.Settings.Text is { Pairs: true })
        {
            input = input with { Name = TextInput.Query, Pair = TextInput.Passage };
            _ = tokenizer.EncodePair("", "", maxTokens);
            notes.Add(
                $"'{input.Name}' and '{input.Pair}' are read together, and the longer one is truncated first."
            );
        }

        input.Validate();
        return new(input, [1, padding.Length ?? Math.Min(maxTokens, SafeMaxTokens)])
        {
            Prompts = prompts.TokensOf(input),
        };
    }

    private static int ChooseMaxTokens(
        ModelConfiguration files,
        TextTokenizer tokenizer,
        (int Tokens, string? Source) limit,
        int? fixedLength,
        List<string> notes
    )
    {
        var (maxTokens, source) = limit;
        if (fixedLength is { } length && (length < maxTokens || source is null))
        {
            maxTokens = length;
            source = "the graph's fixed length";
        }

        var reason = "the model's files state none";
        if (
            maxTokens > SafeMaxTokens
            && fixedLength is null
            && files.Settings.Text?.MaxTokens is null
        )
        {
            reason =
                $"one text of the {maxTokens:N0} that the model allows can take gigabytes of memory";
            maxTokens = SafeMaxTokens;
            source = null;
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
        return maxTokens;
    }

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
            (files.Model["n_positions"].Integer(), files.Model.File),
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
