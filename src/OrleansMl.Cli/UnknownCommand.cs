using System.CommandLine;
using System.CommandLine.Parsing;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli;

/// <summary>Explains a command line whose noun or verb is missing or unknown.</summary>
internal static class UnknownCommand
{
    /// <returns>False if the command line names a command, so that its error is another one.</returns>
    public static bool Explain(ParseResult result, TextWriter error)
    {
        var parent = result.CommandResult.Command;
        if (parent.Subcommands.Count == 0)
            return false;

        var word = result.UnmatchedTokens is [[not '-', ..] first, ..] ? first : null;
        if (parent is not RootCommand)
            error.WriteLine($"error: {AboutVerb(PathOf(result.CommandResult), parent, word)}");
        else if (word is not null)
            error.WriteLine(
                $"error: 'oml' has no command '{word}'.{Suggest(parent, word)} Write the noun first, as in 'oml model list'. 'oml --help' lists the nouns."
            );
        else if (result.UnmatchedTokens.Count == 0)
            CommandHelp.WriteFirstPage(error);
        else
            return false;
        return true;
    }

    private static string AboutVerb(string path, Command noun, string? verb)
    {
        var verbs =
            $"Its verbs are {string.Join(", ", noun.Subcommands.Select(each => each.Name))}.";
        if (verb is null)
            return $"'{path}' needs a verb. {verbs}";

        return MissingVerbs.Find(noun.Name, verb) is { } reason
            ? $"'{path}' has no verb '{verb}'. {reason}"
            : $"'{path}' has no verb '{verb}'.{Suggest(noun, verb)} {verbs}";
    }

    private static string Suggest(Command parent, string word)
    {
        var names = parent.Subcommands.Select(command => command.Name).ToList();
        // The verbs of other tools.
        var synonym = word switch
        {
            "get" or "describe" or "view" or "info" => "show",
            "add" or "new" or "apply" or "update" or "edit" => "create",
            "remove" or "rm" => "delete",
            "ls" => "list",
            "stop" => "cancel",
            _ => word,
        };
        return NearestName.Find(synonym, names) is { } meant ? $" Did you mean '{meant}'?" : "";
    }

    private static string PathOf(CommandResult command) =>
        command.Parent is CommandResult parent ? $"{PathOf(parent)} {command.Command.Name}" : "oml";
}
