using System.Globalization;
using System.Text;

namespace OrleansMl.Console.ActionForms;

/// <summary>Builds a command for a POSIX shell. Every value is quoted, so that a user's text stays one argument.</summary>
/// <param name="start">The program and its subcommands, which are written as they are.</param>
public sealed class ShellCommand(string start)
{
    private readonly StringBuilder _line = new(start);
    private string? _input;

    /// <summary>Returns a text as one word of a command.</summary>
    public static string Quote(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return text.Length > 0 && text.All(IsPlain)
            ? text
            : $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";
    }

    /// <summary>Adds positional arguments.</summary>
    public ShellCommand Add(params IEnumerable<string> arguments)
    {
        ArgumentNullException.ThrowIfNull(arguments);
        foreach (var argument in arguments)
            _line.Append(' ').Append(Quote(argument));
        return this;
    }

    /// <summary>Adds file names, so that none is taken for an option.</summary>
    public ShellCommand AddFiles(IEnumerable<string> names) =>
        Add(names.Select(name => LooksLikeOption(name) ? $"./{name}" : name));

    /// <summary>Adds an option, unless its value is null or empty.</summary>
    public ShellCommand Option(string name, object? value)
    {
        var text = value is bool flag
            ? (flag ? "true" : "false")
            : Convert.ToString(value, CultureInfo.InvariantCulture);
        if (string.IsNullOrEmpty(text))
            return this;

        return LooksLikeOption(text) ? Add($"{name}={text}") : Add(name, text);
    }

    /// <summary>Adds an option once for each value.</summary>
    public ShellCommand Repeat(string name, IEnumerable<string>? values) =>
        (values ?? []).Aggregate(this, (command, value) => command.Option(name, value));

    /// <summary>Adds a flag if it is set.</summary>
    public ShellCommand Flag(string name, bool isSet) => isSet ? Add(name) : this;

    /// <summary>Passes a text as standard input.</summary>
    public ShellCommand Input(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        _input = text.ReplaceLineEndings("\n").TrimEnd('\n');
        return this;
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        if (_input is null)
            return _line.ToString();

        // A line of the text that equals the delimiter would end it, and the rest would run as commands.
        var lines = _input.Split('\n').ToHashSet(StringComparer.Ordinal);
        var delimiter = Enumerable
            .Range(0, lines.Count + 1)
            .Select(number => number == 0 ? "EOF" : $"EOF{number}")
            .First(candidate => !lines.Contains(candidate));
        return $"{_line} <<'{delimiter}'\n{_input}\n{delimiter}";
    }

    private static bool IsPlain(char letter) =>
        char.IsAsciiLetterOrDigit(letter)
        || letter is '-' or '_' or '.' or '/' or '@' or ',' or ':';

    private static bool LooksLikeOption(string text) => text is ['-' or '@', _, ..];
}
