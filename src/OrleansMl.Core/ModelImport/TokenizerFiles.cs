using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Core.ModelImport;

/// <summary>Combines a folder's tokenizer files into one <c>tokenizer.json</c>, as transformers does when it loads them.</summary>
internal sealed class TokenizerFiles(ModelConfiguration files, List<string> notes)
{
    private const string Advice =
        "To create tokenizer.json, run AutoTokenizer.from_pretrained(FOLDER).save_pretrained(FOLDER) in Python.";

    private static readonly JsonSerializerOptions Compact = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    // Other tokenizers also have a vocab.txt, but split words differently.
    private static readonly string[] BertFamilies =
    [
        "Bert",
        "ConvBert",
        "DistilBert",
        "Electra",
        "MobileBert",
        "MPNet",
        "SqueezeBert",
    ];

    private readonly ConfigValue _config = files.Json("tokenizer_config.json");

    private bool? Lowercase => files.Settings.Text?.Lowercase ?? _config["do_lower_case"].Flag();

    /// <summary>Returns the combined file, and its tokenizer.</summary>
    public (JsonNode File, TextTokenizer Tokenizer) Read()
    {
        if (_config["truncation_side"].Text() is not (null or "right"))
            throw _config["truncation_side"].Invalid("\"right\", the only supported side");

        var json = files.Text("tokenizer.json") ?? FromVocabulary();
        var tokenizer = TextTokenizer.Parse(json);
        try
        {
            var file = JsonNode.Parse(json)!;
            Override(file);
            TemplateOverride.Apply(file, tokenizer, files, notes);
            return (file, TextTokenizer.Parse(ToJson(file)));
        }
        catch (ArgumentException error)
        {
            throw new InvalidInputException(
                $"tokenizer.json has a duplicate key: {error.Message}",
                error
            );
        }
    }

    public static string ToJson(JsonNode file) => file.ToJsonString(Compact);

    private void Override(JsonNode file)
    {
        if (file["normalizer"] is { } bert && (string?)bert["type"] == "BertNormalizer")
        {
            Set(bert, "lowercase", Lowercase);
            Set(bert, "strip_accents", _config["strip_accents"].Flag());
            Set(bert, "handle_chinese_chars", _config["tokenize_chinese_chars"].Flag());
        }
        else if (files.Settings.Text?.Lowercase is not null)
            throw new InvalidInputException(
                "text.lowercase applies only to BERT tokenizers, but tokenizer.json has another normalizer. Remove the key."
            );

        if (file["pre_tokenizer"] is { } splitter && (string?)splitter["type"] == "ByteLevel")
            Set(splitter, "add_prefix_space", _config["add_prefix_space"].Flag());

        if (files.Json("sentence_bert_config.json")["do_lower_case"].Flag() == true)
        {
            JsonNode?[] steps =
            [
                new JsonObject { ["type"] = "Lowercase" },
                file["normalizer"]?.DeepClone(),
            ];
            file["normalizer"] = new JsonObject
            {
                ["type"] = "Sequence",
                ["normalizers"] = new JsonArray([.. steps.OfType<JsonNode>()]),
            };
        }

        static void Set(JsonNode component, string key, bool? value)
        {
            if (value is not null)
                component[key] = value;
        }
    }

    private string FromVocabulary()
    {
        var lines = files.Text("vocab.txt")
            ?? throw new InvalidInputException(
                $"The model takes token IDs, but has neither tokenizer.json nor vocab.txt. Import the folder that contains one of them. {Advice}"
            );
        if (
            _config["tokenizer_class"].Text() is { } type
            && !BertFamilies.Contains(type.Split("Tokenizer")[0])
        )
            throw _config["tokenizer_class"].Invalid("a BERT tokenizer for vocab.txt", Advice);

        var vocab = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var (id, line) in lines.TrimEnd('\r', '\n').Split('\n').Index())
            vocab[line.TrimEnd('\r')] = id;

        var isMPNet = vocab.GetValueOrDefault("<s>", -1) == 0;
        var unknown = Required("unk", "[UNK]");
        var first = Required("cls", isMPNet ? "<s>" : "[CLS]");
        var last = Required("sep", isMPNet ? "</s>" : "[SEP]");
        string[] special =
        [
            unknown,
            first,
            last,
            files.SpecialToken("pad") ?? (isMPNet ? "<pad>" : "[PAD]"),
            files.SpecialToken("mask") ?? (isMPNet ? "<mask>" : "[MASK]"),
        ];
        var lowercase = Lowercase
            ?? !vocab.Keys.Any(token =>
                token is not ['[' or '<', ..] && token.Any(char.IsAsciiLetterUpper)
            );
        if (Lowercase is null)
            notes.Add(
                $"Assumed {(lowercase ? "an uncased" : "a cased")} BERT tokenizer, because vocab.txt has {(lowercase ? "no " : "")}capital letters (text.lowercase)."
            );

        return JsonSerializer.Serialize(
            new
            {
                added_tokens = special
                    .Where(vocab.ContainsKey)
                    .Select(token => (Content: token, Id: vocab[token], IsSpecial: true))
                    .Concat(AddedTokens())
                    .DistinctBy(token => token.Content)
                    .Select(token => new
                    {
                        id = token.Id,
                        content = token.Content,
                        single_word = false,
                        lstrip = false,
                        rstrip = false,
                        normalized = !token.IsSpecial,
                        special = token.IsSpecial,
                    }),
                normalizer = new
                {
                    type = "BertNormalizer",
                    clean_text = true,
                    handle_chinese_chars = true,
                    lowercase,
                },
                pre_tokenizer = new { type = "BertPreTokenizer" },
                post_processor = new
                {
                    // MPNet separates a pair with two tokens, as RoBERTa does.
                    type = isMPNet ? "RobertaProcessing" : "BertProcessing",
                    trim_offsets = false,
                    add_prefix_space = false,
                    cls = new object[] { first, vocab[first] },
                    sep = new object[] { last, vocab[last] },
                },
                model = new
                {
                    type = "WordPiece",
                    unk_token = unknown,
                    continuing_subword_prefix = "##",
                    max_input_chars_per_word = 100,
                    vocab,
                },
            }
        );

        string Required(string role, string usual)
        {
            var token = files.SpecialToken(role) ?? usual;
            return vocab.ContainsKey(token)
                ? token
                : throw new InvalidInputException(
                    $"vocab.txt lacks the token {token}, so it is not a BERT vocabulary. {Advice}"
                );
        }
    }

    private IEnumerable<(string Content, int Id, bool IsSpecial)> AddedTokens()
    {
        foreach (var (key, token) in _config["added_tokens_decoder"].Entries())
            yield return int.TryParse(key, CultureInfo.InvariantCulture, out var id)
            && token["content"].Text() is { } content
                ? (content, id, token["normalized"].Flag() == false)
                : throw token.Invalid("a token's content under its ID");

        foreach (var (content, id) in files.Json("added_tokens.json").Entries())
            yield return (content, id.Integer()!.Value, false);
    }
}
