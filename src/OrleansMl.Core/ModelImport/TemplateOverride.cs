using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Core.ModelImport;

/// <summary>Resolves conflicts between the template in <c>tokenizer.json</c> and the keys <c>add_bos_token</c> and <c>add_eos_token</c>.</summary>
internal static class TemplateOverride
{
    // transformers 4 rebuilds these tokenizers' templates from the keys. Version 5 ignores the keys, but does not save them either.
    private static readonly string[] RebuiltFamilies =
    [
        "CodeLlama",
        "Cohere",
        "Gemma",
        "GPTNeoX",
        "Llama",
    ];

    public static void Apply(
        JsonNode file,
        TextTokenizer tokenizer,
        ModelConfiguration files,
        List<string> notes
    )
    {
        var config = files.Json("tokenizer_config.json");
        var settings = files.Settings.Text;
        var isRebuilt = RebuiltFamilies.Contains(
            config["tokenizer_class"].Text()?.Split("Tokenizer")[0],
            StringComparer.Ordinal
        );
        var original = tokenizer.Template;
        var prefix = Resolve("bos", original.Prefix, settings?.AddBosToken);
        var suffix = Resolve("eos", original.Suffix, settings?.AddEosToken);
        if (
            suffix.Count > 0
            && settings?.AddEosToken is null
            && LanguageModelWrapping.Applies(files)
        )
        {
            suffix = [];
            notes.Add(
                "Assumed that no end token follows a prompt, although the tokenizer appends one, because the model continues its input (text.add_eos_token)."
            );
        }

        if (!prefix.SequenceEqual(original.Prefix) || !suffix.SequenceEqual(original.Suffix))
            file["post_processor"] = CreateTemplate(prefix, suffix);

        IReadOnlyList<int> Resolve(string role, IReadOnlyList<int> side, bool? given)
        {
            var key = $"add_{role}_token";
            var id = files.SpecialToken(role) is { } token ? tokenizer.IdOf(token) : null;
            var isAdded = id is null ? side.Count > 0 : side.Contains(id.Value);
            if ((given ?? config[key].Flag()) is not { } isWanted || isWanted == isAdded)
                return side;

            if (given is null)
            {
                var isFollowed = isRebuilt && id is not null;
                notes.Add(
                    $"Assumed that {role}_token is {(isWanted == isFollowed ? "" : "not ")}added, as {(isFollowed ? "transformers 4 does" : "in tokenizer.json")}: tokenizer_config.json has {key}: {(isWanted ? "true" : "false")}, which conflicts with the template in tokenizer.json (text.{key})."
                );
                if (!isFollowed)
                    return side;
            }

            if (id is not { } special)
                throw new InvalidInputException(
                    $"text.{key}: expected tokenizer_config.json to name a token of the vocabulary as {role}_token, got '{files.SpecialToken(role)}'."
                );
            if (!isWanted)
                return [.. side.Where(other => other != special)];
            return role is "bos" ? [special, .. side] : [.. side, special];
        }
    }

    private static JsonNode CreateTemplate(IReadOnlyList<int> prefix, IReadOnlyList<int> suffix)
    {
        var single = Surround("A", 0);
        return JsonSerializer.SerializeToNode(
            new
            {
                type = "TemplateProcessing",
                single,
                pair = single.Concat(Surround("B", 1)),
                special_tokens = prefix
                    .Union(suffix)
                    .ToDictionary(
                        NameOf,
                        id => new
                        {
                            id = NameOf(id),
                            ids = new[] { id },
                            tokens = new[] { NameOf(id) },
                        },
                        StringComparer.Ordinal
                    ),
            }
        )!;

        object[] Surround(string text, int type) =>
            [
                .. prefix.Select(id => Piece(id, type)),
                new { Sequence = new { id = text, type_id = type } },
                .. suffix.Select(id => Piece(id, type)),
            ];

        static object Piece(int id, int type) =>
            new { SpecialToken = new { id = NameOf(id), type_id = type } };

        static string NameOf(int id) => FormattableString.Invariant($"<{id}>");
    }
}
