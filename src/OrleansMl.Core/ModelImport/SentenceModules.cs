using System.Text.Json;
using OrleansMl.Contracts;

namespace OrleansMl.Core.ModelImport;

/// <summary>Reads the steps that Sentence Transformers applies after the transformer.</summary>
internal sealed class SentenceModules(ModelConfiguration files)
{
    private const string ModePrefix = "pooling_mode_";

    private readonly ILookup<string?, ConfigValue> _modules = files
        .Json("modules.json")
        .Items()
        .ToLookup(module => module["type"].Text()?.Split('.')[^1]);

    /// <summary>Whether embeddings have unit length; null if the folder lists no modules.</summary>
    public bool? Normalizes => _modules.Count == 0 ? null : _modules.Contains("Normalize");

    /// <summary>Whether a prompt's tokens are pooled with those of the text.</summary>
    public bool IncludesPrompt => PoolingConfig["include_prompt"].Flag() ?? true;

    private ConfigValue PoolingConfig =>
        files.Json(
            $"{_modules["Pooling"].Select(module => module["path"].Text()).FirstOrDefault("1_Pooling")}/config.json"
        );

    /// <summary>Returns the pooling mode; null if the folder has no pooling configuration.</summary>
    public string? ReadPooling()
    {
        if (
            _modules.FirstOrDefault(module =>
                module.Key is not ("Transformer" or "Pooling" or "Normalize")
            ) is
            { } other
        )
            throw new InvalidInputException(
                $"modules.json lists the module '{other.Key}', which is not part of the ONNX graph. Export all modules with 'optimum-cli export onnx --library-name sentence_transformers', or set 'pooling' in a preprocessing file to import the transformer alone."
            );

        var config = PoolingConfig;
        if (!config.Exists)
            return _modules.Contains("Pooling")
                ? throw new InvalidInputException(
                    $"modules.json refers to {config.File}, which is missing. Add it, or set 'pooling' in a preprocessing file."
                )
                : null;

        var named = config["pooling_mode"];
        IEnumerable<string> modes =
            named.Kind is JsonValueKind.Array ? named.Items().Select(mode => mode.Text()!)
            : named.Exists ? [named.Text()!]
            : config
                .Entries()
                .Where(entry =>
                    entry.Key.StartsWith(ModePrefix, StringComparison.Ordinal)
                    && entry.Value.Flag() == true
                )
                .Select(entry => entry.Key[ModePrefix.Length..]);
        return string.Join(" + ", modes) switch
        {
            "mean" or "mean_tokens" => "mean",
            "cls" or "cls_token" => "cls",
            "max" or "max_tokens" => "max",
            "lasttoken" => "last",
            var mode => throw new InvalidInputException(
                $"{config.File}: the pooling mode '{mode}' is not supported. Supported: one of mean, cls, max and lasttoken."
            ),
        };
    }
}
