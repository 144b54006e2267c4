using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.ModelImport;

/// <summary>The files that describe a pretrained model: those of its Hugging Face folder, and a <see cref="PreprocessingDocument"/>.</summary>
public sealed class ModelConfiguration
{
    /// <summary>The name under which the <see cref="PreprocessingDocument"/> is uploaded.</summary>
    public const string DocumentName = "preprocessing";

    /// <summary>The file in which recent versions of transformers save a tokenizer's chat template.</summary>
    public const string ChatTemplateName = "chat_template.jinja";

    /// <summary>The limit for all files together. The largest common tokenizers have about half of it.</summary>
    public const int MaxBytes = 64 << 20;

    private readonly IReadOnlyDictionary<string, string> _files;

    /// <summary>Reads the files, given by their paths in the folder.</summary>
    /// <exception cref="InvalidInputException">A file is invalid.</exception>
    public ModelConfiguration(IReadOnlyDictionary<string, string> files)
    {
        _files = files;
        Model = Json("config.json");
        Settings = Document.TryRead<PreprocessingDocument, PreprocessingDocument>(
            Text(DocumentName) ?? "{}",
            new DocumentLimits(),
            (document, _) => document,
            out var settings,
            out var errors
        )
            ? settings
            : throw DocumentError.ToException("preprocessing file", errors);
    }

    internal PreprocessingDocument Settings { get; }

    /// <summary>The content of <c>config.json</c>.</summary>
    internal ConfigValue Model { get; }

    /// <summary>Whether the model is of the SigLIP family, whose text model reads the last position of a padded text.</summary>
    internal bool IsSiglip =>
        Model["model_type"].Text()?.StartsWith("siglip", StringComparison.Ordinal) == true;

    /// <summary>Returns whether a part of an upload is one of these files.</summary>
    public static bool Includes(string name) =>
        name is DocumentName or ChatTemplateName or "vocab.txt"
        || name.EndsWith(".json", StringComparison.Ordinal);

    /// <summary>Returns whether an architecture's name ends with a task's suffix, and the settings select no other output.</summary>
    internal bool IsForTask(string suffix) =>
        Settings is { Output: null, Pooling: null }
        && Model["architectures"]
            .Items()
            .Any(name => name.Text()?.EndsWith(suffix, StringComparison.Ordinal) == true);

    internal string? Text(string name) => _files.GetValueOrDefault(name);

    internal ConfigValue Json(string name) => ConfigValue.Parse(name, Text(name));

    /// <summary>Returns the tokenizer's special token for a role such as <c>pad</c>; null if the files name none.</summary>
    internal string? SpecialToken(string role)
    {
        var token = Json("tokenizer_config.json")[$"{role}_token"] is { Exists: true } configured
            ? configured
            : Json("special_tokens_map.json")[$"{role}_token"];
        return (token.Kind is JsonValueKind.Object ? token["content"] : token).Text();
    }

    /// <summary>Returns the names of the classes in index order; empty if there are none.</summary>
    internal string[] Labels()
    {
        var map = Model["id2label"];
        var entries = map.Entries().ToLookup(entry => entry.Key, entry => entry.Value.Text());
        return
        [
            .. Enumerable
                .Range(0, entries.Count)
                .Select(i =>
                    entries[$"{i}"].FirstOrDefault() ?? throw map[$"{i}"].Invalid("a class label")
                ),
        ];
    }
}
