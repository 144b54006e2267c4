using System.CommandLine;

namespace OrleansMl.Cli;

/// <summary>Commands that take one thing, such as <c>oml runs show RUN</c>, and differ in what they do with it.</summary>
/// <param name="group">The command that they belong to, as typed.</param>
/// <param name="argument">Adds the argument that names the thing.</param>
/// <param name="example">A name or id for the examples.</param>
internal sealed class SingleResourceCommands(
    string group,
    Func<Command, Argument<string>> argument,
    string example
)
{
    /// <summary>A command with a body that says what to exit with.</summary>
    public Command Runs(string verb, string description, Func<CliSession, string, Task<int>> body)
    {
        var (command, one) = Make(verb, description);
        return command.Runs(session => body(session, session.Get(one)));
    }

    /// <summary>A command that gets a value and shows it.</summary>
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
