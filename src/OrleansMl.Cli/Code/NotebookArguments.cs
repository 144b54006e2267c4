using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Core.Code;

namespace OrleansMl.Cli.Code;

/// <summary>A notebook's path and Papermill's options for parameters. Both <c>-p NAME=VALUE</c> and <c>-p NAME VALUE</c> are accepted.</summary>
internal sealed class NotebookArguments
{
    private readonly Argument<string[]> _words;
    private readonly Option<string[]> _inferred;
    private readonly Option<string[]> _strings;
    private readonly Option<string[]> _yaml;
    private readonly Option<string[]> _files;

    public NotebookArguments(Command command)
    {
        // The parser also collects the VALUE of each "-p NAME VALUE" here.
        _words = command.Argument<string[]>(
            "PATH",
            "A notebook file, or a folder. For a folder, name the notebook with --entry."
        );
        _words.Arity = ArgumentArity.OneOrMore;
        _inferred = Add(
            "-p",
            "--parameter NAME=VALUE",
            "A notebook parameter. The value is passed as a string unless it is a number, True, False or None. You can repeat this option."
        );
        _strings = Add(
            "-r",
            "--parameter-raw NAME=VALUE",
            "A notebook parameter whose value is always passed as a string. You can repeat this option."
        );
        _yaml = Add(
            "-y",
            "--parameters-yaml YAML",
            "Parameters as a YAML or JSON mapping. You can repeat this option."
        );
        _files = Add(
            "-f",
            "--parameters-file FILE",
            "A YAML or JSON file with parameters. You can repeat this option."
        );

        Option<string[]> Add(string alias, string usage, string description)
        {
            var option = command.Option<string[]>(usage, description);
            option.Aliases.Add(alias);
            return option;
        }
    }

    /// <summary>Returns the path and the parameters. As in Papermill, -r overrides -p, which overrides -y and then -f.</summary>
    public async Task<(string Path, JsonObject Parameters)> ReadAsync(CliSession session)
    {
        var parameters = new NotebookParameters();
        foreach (var file in session.Get(_files) ?? [])
            parameters.AddYaml(await TextFiles.ReadAsync(session, file), file);
        foreach (var yaml in session.Get(_yaml) ?? [])
            parameters.AddYaml(yaml, _yaml.Name);

        var words = session.Arguments.GetResult(_words)!.Tokens.ToList();
        foreach (var (name, value) in ReadPairs(session.Arguments, _inferred, words))
            parameters.AddInferred(name, value);
        foreach (var (name, value) in ReadPairs(session.Arguments, _strings, words))
            parameters.AddString(name, value);

        return words is [var path]
            ? (path.Value, parameters.ToJson())
            : throw new InvalidInputException(
                $"Expected one notebook, got {(words.Count == 0 ? "none" : string.Join(", ", words.Select(word => $"'{word.Value}'")))}. Pass only the notebook to run. To name an output file, use --output."
            );
    }

    /// <summary>Reads an option's pairs, and removes the values that it takes from <paramref name="words"/>.</summary>
    private static IEnumerable<(string Name, string Value)> ReadPairs(
        ParseResult arguments,
        Option option,
        List<Token> words
    )
    {
        foreach (var token in arguments.GetResult(option)?.Tokens ?? [])
        {
            if (token.Value.Split('=', 2) is [var name, var value])
            {
                yield return (name, value);
                continue;
            }

            // Tokens with the same text are equal, so their positions are found by reference.
            var next = arguments
                .Tokens.SkipWhile(other => !ReferenceEquals(other, token))
                .ElementAtOrDefault(1);
            if (words.RemoveAll(word => ReferenceEquals(word, next)) == 0)
                throw new InvalidInputException(
                    $"{option.Name}: expected NAME=VALUE, got '{token.Value}'."
                );
            yield return (token.Value, next!.Value);
        }
    }
}
