using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Core.ModelImport;

/// <summary>Reads the steps that Sentence Transformers applies before the tokenizer: adding a prompt, and stripping.</summary>
internal sealed class TextPrompts(ModelConfiguration files, TextTokenizer tokenizer)
{
    /// <summary>Sentence Transformers stopped stripping texts in this version.</summary>
    private static readonly Version FirstUnstripped = new(5, 4);

    private readonly ConfigValue _config = files.Json("config_sentence_transformers.json");
    private readonly TextSettings _settings = files.Settings.Text ?? new();

    private IEnumerable<(string Name, string Text)> Listed =>
        _config["prompts"]
            .Entries()
            .Where(prompt => prompt.Value.Kind is not JsonValueKind.Null)
            .Select(prompt => (prompt.Key, prompt.Value.Text()!));

    public TextInput Apply(TextInput input, List<string> notes)
    {
        input = input with { Prompt = FindPrompt(), Strip = Strips() };
        if (input.Strip)
            notes.Add("White space is removed from both ends of each text (text.strip).");

        if (input.Prompt is { } prompt)
        {
            if (Encode(prompt.TrimEnd()).Length >= input.MaxTokens)
                throw new InvalidInputException(
                    $"The prompt {Quote(prompt)} leaves no room for a text within the limit of {input.MaxTokens} tokens."
                );
            notes.Add(
                $"The prompt {Quote(prompt)} is put before each text, so do not add it yourself."
            );
        }
        else if (Listed.Where(listed => listed.Text.Length > 0).Take(3).ToList() is [_, ..] some)
            notes.Add(
                $"No prompt is added. Begin each text with one of the model's prompts, or choose one with text.prompt_name in a preprocessing file: {string.Join(", ", some.Select(listed => $"{listed.Name} is {Quote(listed.Text)}"))}."
            );
        return input;
    }

    /// <summary>Returns the prompts that a text can begin with: the configured one, or else those of the model.</summary>
    public IReadOnlyList<PromptTokens> TokensOf(TextInput input)
    {
        if (input.Prompt is { } always)
            return [new([], LengthOf(always))];

        return
        [
            .. Listed
                .Select(prompt => prompt.Text)
                .Where(text => !string.IsNullOrWhiteSpace(text))
                .Distinct(StringComparer.Ordinal)
                .Select(text => new PromptTokens(
                    // A trailing space can become part of the text's first token.
                    Encode(input.Strip ? text.Trim() : text.TrimEnd())[
                        ..^tokenizer.Template.Suffix.Count
                    ],
                    LengthOf(text)
                )),
        ];

        int LengthOf(string prompt) =>
            Encode(input.Strip ? prompt.Trim() : prompt).Length - tokenizer.Template.Suffix.Count;
    }

    private static string Quote(string text) =>
        $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    private int[] Encode(string text) => tokenizer.Encode(text, TextInput.TokenLimit);

    private string? FindPrompt()
    {
        if (_settings is { Prompt: not null, PromptName: not null })
            throw new InvalidInputException(
                "The preprocessing file has both text.prompt and text.prompt_name. Remove one."
            );
        if (_settings.Prompt is not null)
            return _settings.Prompt;

        var name = _settings.PromptName ?? _config["default_prompt_name"].Text();
        if (name is null or "none")
            return null;

        var prompt = _config["prompts"][name].Text()
            ?? throw new InvalidInputException(
                $"text.prompt_name: expected one of {string.Join(", ", Listed.Select(listed => listed.Name).Append("none"))}, got '{name}'. For a prompt that {_config.File} does not list, set text.prompt."
            );
        return prompt.Length > 0 ? prompt : null;
    }

    private bool Strips()
    {
        if (_settings.Strip is { } given)
            return given;

        var savedBy = _config["__version__"]["sentence_transformers"].Text()?.Split('.').Take(2);
        var isStripped = Version.TryParse(string.Join('.', savedBy ?? []), out var version)
            ? version < FirstUnstripped
            : (files.Text("modules.json") ?? files.Text("sentence_bert_config.json")) is not null;

        // Tokenizers that ignore white space need no step.
        const string Word = "a";
        return isStripped
            && " \n\t\u00A0".Any(space =>
                !Encode($"{space}{space}{Word}{space}").SequenceEqual(Encode(Word))
            );
    }
}
