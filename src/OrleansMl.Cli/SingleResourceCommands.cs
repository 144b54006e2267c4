using System.CommandLine;

namespace OrleansMl.Cli;

/// <summary>Builds commands that act on a single resource, such as <c>oml run show RUN</c>.</summary>
/// <param name="group">The parent command, as typed.</param>
/// <param name="argument">Adds the argument that identifies the resource.</param>
/// <param name="example">A name or id for the examples.</param>
internal sealed class SingleResourceCommands(
    string group,
    Func<Command, Argument<string>> argument,
    string example
)
{
    /// <summary>Creates a command whose handler returns the exit code.</summary>
    public Command Runs(string verb, string description, Func<CliSession, string, Task<int>> body)
    {
        var (command, one) = Make(verb, description);
        return command.Runs(session => body(session, session.Get(one)));
    }

    /// <summary>Creates a command that fetches and prints a value.</summary>
    public Command Shows<T>(
        string verb,
        string description,
        Func<CliSession, string, Task<T>> get,
        Action<CliSession, T> show
    )
    {
        var (command, one) = Make(verb, description);
        return command.Shows(session => get(session, session.Get(one)), show);
    }

    private (Command Command, Argument<string> One) Make(string verb, string description)
    {
        var command = new Command(verb, description);
        var one = argument(command);
        command.Examples($"{group} {verb} {example}");
        return (command, one);
    }
}
