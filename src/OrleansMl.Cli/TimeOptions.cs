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
    /// <exception cref="InvalidInputException">The value is not a time, or its day and month could be swapped, as in 03/04/2026.</exception>
    public static DateTimeOffset? GetTime(
        this CliSession session,
        Option<string?> option,
        DateTimeStyles zone
    ) => session.Get(option) is { } text ? Parse(option.Name, text, zone) : null;

    /// <summary>Returns the given topic position, unless it is a date whose day and month could be swapped.</summary>
    public static string CheckPosition(string name, string position) =>
        !TopicPosition.TryParse(position, out _) && TimeInput.IsAmbiguous(position)
            ? throw NotATime(name, position)
            : position;

    /// <summary>Parses the value of the option with this name.</summary>
    public static DateTimeOffset Parse(string name, string text, DateTimeStyles zone) =>
        TimeInput.TryParse(text, zone, out var time) ? time : throw NotATime(name, text);

    private static InvalidInputException NotATime(string name, string text) =>
        new(
            $"{name}: expected an ISO 8601 date or time, such as 2026-03-31 or 2026-03-31T14:05:00+02:00, got '{text}'.{TimeInput.Hint(text)}"
        );
}
