using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using OrleansMl.Client;
using OrleansMl.Core;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli;

/// <summary>Reports a command line that cannot run.</summary>
internal static class UsageErrors
{
    /// <returns>False if there is no error.</returns>
    public static bool Report(ParseResult result, CliEnvironment environment)
    {
        var mistyped = FindMistypedOption(result);
        if (mistyped is null && result.Action is not ParseErrorAction)
            return false;

        using var text = new StringWriter();
        if (mistyped is not null)
            text.WriteLine($"error: {mistyped}");
        else if (!UnknownCommand.Explain(result, text))
        {
            // A screen of help would bury the message.
            ((ParseErrorAction)result.Action!).ShowHelp = false;
            result.Invoke(new() { Output = text, Error = text });
        }

        // Options alone get the list of commands, which is no error message.
        if (
            (result.CommandResult != result.RootCommandResult || result.UnmatchedTokens.Count > 0)
            && result.GetResult(GlobalOptions.Json) is { } json
            && !json.Errors.Any()
            && json.GetValueOrDefault<bool>()
        )
            CliAction.Report(
                environment,
                json: true,
                OrleansMlErrorCodes.InvalidInput,
                text.ToString().Trim().Replace("error: ", "", StringComparison.Ordinal),
                []
            );
        else
            environment.Error.Write(text.ToString());

        return true;
    }

    /// <summary>The parser takes an unknown option for the value of an argument. Lists are exempt, since some are passed on to a program.</summary>
    private static string? FindMistypedOption(ParseResult result)
    {
        var command = result.CommandResult;
        var beforeSeparator = result.Tokens.TakeWhile(token =>
            token.Type is not TokenType.DoubleDash
        );
        var word = command
            .Children.OfType<ArgumentResult>()
            .Where(argument => argument.Argument.Arity.MaximumNumberOfValues == 1)
            .SelectMany(argument => argument.Tokens)
            .FirstOrDefault(token =>
                token.Value is ['-', '-', _, ..] && beforeSeparator.Contains(token)
            )
            ?.Value;
        if (word is null)
            return null;

        var options = command
            .Command.Options.Concat(result.RootCommandResult.Command.Options)
            .Select(option => option.Name)
            .ToList();
        return $"'{word}' is not an option of this command.{(NearestName.Find(word, options) is { } meant ? $" Did you mean '{meant}'?" : "")}";
    }
}
