using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Code;

/// <summary>A task that runs a Python script or a C# file-based program.</summary>
public sealed record ScriptDocument : CodeDocument
{
    /// <summary>The task's kind.</summary>
    public const string Kind = "script";

    /// <summary>The command-line arguments.</summary>
    [Key(
        "Command-line arguments. The task's parameters are appended to the command line as --NAME VALUE.",
        Unset = "none"
    )]
    [Form(typeof(ArgumentsRule))]
    public IReadOnlyList<string> Args { get; init; } = [];

    /// <summary>The number of workers.</summary>
    [Key(
        "The number of processes, which all start together. Each process gets its own compute slot and the environment variables that torchrun sets.",
        Unset = "one process, without torchrun's variables"
    )]
    [Range(1, 256)]
    public int? Workers { get; init; }

    /// <inheritdoc/>
    protected override int SlotCount => Workers ?? 1;

    /// <summary>Returns the arguments, followed by the parameters as options.</summary>
    public IReadOnlyList<string> GetArguments() =>
        [.. Args, .. (Parameters ?? []).SelectMany(entry => ToOption(entry.Key, entry.Value))];

    /// <inheritdoc/>
    public override void Check()
    {
        base.Check();
        if (Path.GetExtension(Entry) is not (".py" or ".cs"))
            throw new InvalidInputException(
                $"entry: expected a Python script (.py) or a C# program (.cs), got '{Entry}'."
            );
        if (GetArguments().Any(argument => argument.Contains('\0', StringComparison.Ordinal)))
            throw new InvalidInputException(
                "args: a command-line argument cannot contain the character U+0000."
            );
    }

    private static string[] ToOption(string name, JsonNode? value)
    {
        var text =
            value?.GetValueKind() is JsonValueKind.String
                ? value.GetValue<string>()
                : value?.ToJsonString() ?? "null";

        // Argument parsers would take a separate value that begins with a hyphen for another option.
        return text.StartsWith('-') ? [$"--{name}={text}"] : [$"--{name}", text];
    }
}
