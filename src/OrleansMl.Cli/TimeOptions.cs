using System.CommandLine;
using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli;

/// <summary>Parses the options that take a date or a timestamp.</summary>
internal static class TimeOptions
{
    /// <summary>Returns an option's time, or null if the option was not given.</summary>
    /// <param name="session">The command's session.</param>
    /// <param name="option">The option.</param>
    /// <param name="zone">The time zone of a value without a UTC offset.</param>
    /// <exception cref="InvalidInputException">The value is not a time, or is an ambiguous date written with dots, such as 03.04.2026.</exception>
    public static DateTimeOffset? GetTime(
        this CliSession session,
        Option<string?> option,
        DateTimeStyles zone
    ) => session.Get(option) is { } text ? Parse(option.Name, text, zone, session.Note) : null;

    /// <summary>Returns the given topic position. An ambiguous date causes a warning, or an error if it is written with dots.</summary>
    public static string CheckPosition(this CliSession session, string name, string position) =>
        !TopicPosition.TryParse(position, out _) && TimeInput.IsAmbiguous(position)
            ? $"{Parse(name, position, DateTimeStyles.AssumeUniversal, session.Note):O}"
            : position;

    /// <summary>Parses the value of the option with this name.</summary>
    public static DateTimeOffset Parse(
        string name,
        string text,
        DateTimeStyles zone,
        Action<string> warn
    )
    {
        if (TimeInput.TryParse(text, zone, out var time))
            return time;

        // Scripts for earlier releases may rely on the US order. Unlike an HTTP response, a command can warn about it.
        if (!TimeInput.IsAmbiguous(text) || text.Split('.').Length > 2)
            throw new InvalidInputException(
                $"{name}: expected an ISO 8601 date or time, such as 2026-03-31 or 2026-03-31T14:05:00+02:00, got '{text}'.{TimeInput.Hint(text)}"
            );

        time = DateTimeOffset.Parse(text, CultureInfo.InvariantCulture, zone);
        warn(
            $"warning: {name} '{text}' was read with the month first, as {time:yyyy-MM-dd}. To avoid the ambiguity, write dates as YYYY-MM-DD."
        );
        return time;
    }
}
