using System.CommandLine;
using System.CommandLine.Parsing;

namespace OrleansMl.Cli;

/// <summary>Adds arguments, options and examples to commands.</summary>
internal static class Declarations
{
    /// <summary>Adds an argument. <paramref name="arity"/> overrides the arity implied by its type.</summary>
    public static Argument<T> Argument<T>(
        this Command command,
        string name,
        string description,
        ArgumentArity? arity = null
    )
    {
        var argument = new Argument<T>(name) { Description = description };
        if (arity is { } values)
            argument.Arity = values;
        command.Arguments.Add(argument);
        return argument;
    }

    /// <param name="usage">The option's name, optionally followed by a value placeholder for the help: <c>--config FILE</c>.</param>
    public static Option<T> Option<T>(this Command command, string usage, string description)
    {
        var words = usage.Split(' ');
        var option = new Option<T>(words[0])
        {
            Description = description,
            HelpName = words.ElementAtOrDefault(1),
        };
        command.Options.Add(option);
        return option;
    }

    /// <summary>Adds an option with a default value.</summary>
    public static Option<T> Option<T>(
        this Command command,
        string usage,
        string description,
        T otherwise
    )
    {
        var option = command.Option<T>(usage, description);
        option.DefaultValueFactory = _ => otherwise;
        return option;
    }

    /// <summary>Adds a check of how the command's options combine. It is skipped if it reads a value that is missing or malformed.</summary>
    public static void Validates(this Command command, Action<CommandResult> check) =>
        command.Validators.Add(result =>
        {
            try
            {
                check(result);
            }
            catch (InvalidOperationException)
            {
                // Reading such a value throws. The parser checks each value next, and reports it as a usage error.
            }
        });

    /// <summary>Adds examples to the command's help.</summary>
    public static Command Examples(this Command command, params string[] examples)
    {
        CommandHelp.Add(command, examples);
        return command;
    }
}
