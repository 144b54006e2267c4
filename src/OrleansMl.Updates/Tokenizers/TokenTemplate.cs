using System.Text.Json;
using static System.FormattableString;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>The special tokens that the post-processor of <c>tokenizer.json</c> puts before and after a single text.</summary>
internal sealed class TokenTemplate
{
    public TokenTemplate(JsonElement? component)
    {
        foreach (var step in TokenizerJson.Steps(component, "processors"))
        {
            var (prefix, suffix) = step.Text("type") switch
            {
                "TemplateProcessing" => ParseTemplate(step),
                "BertProcessing" or "RobertaProcessing" => (
                    [step.Required("cls")[1].GetInt32()],
                    [step.Required("sep")[1].GetInt32()]
                ),
                "ByteLevel" => ([], []),
                var type => throw TokenizerJson.Unsupported(
                    "post-processor",
                    type,
                    "BertProcessing, ByteLevel, RobertaProcessing, TemplateProcessing"
                ),
            };
            Prefix.InsertRange(0, prefix);
            Suffix.AddRange(suffix);
        }
    }

    public List<int> Prefix { get; } = [];

    public List<int> Suffix { get; } = [];

    private static (List<int> Prefix, List<int> Suffix) ParseTemplate(JsonElement step)
    {
        List<List<int>> sides =
        [
            [],
        ];
        foreach (var piece in step.Required("single").EnumerateArray())
        {
            var special = piece.Optional("SpecialToken");
            if (
                (special ?? piece.Required("Sequence")).Required("type_id").GetInt32()
                is not 0
                    and var type
            )
            {
                throw TokenizerJson.Unsupported("template's type_id", Invariant($"{type}"), "0");
            }

            if (special is { } token)
            {
                sides[^1] = TokenizerJson.SpecialTokens(
                    sides[^1]
                        .Concat(
                            step.Required("special_tokens")
                                .Required(token.Text("id"))
                                .Required("ids")
                                .EnumerateArray()
                                .Select(id => id.GetInt32())
                        )
                );
            }
            else
            {
                sides.Add([]);
                if (sides.Count > 2)
                {
                    break;
                }
            }
        }

        return sides is [var prefix, var suffix]
            ? (prefix, suffix)
            : throw new FormatException(
                "The template 'single' must contain the text exactly once."
            );
    }
}
