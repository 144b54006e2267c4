using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;

namespace OrleansMl.Gateway.Operations;

/// <summary>Reads names and query parameters, with errors that name them.</summary>
internal static class QueryReading
{
    public const int MaxPage = 500;
    private const int DefaultPage = 100;
    private const int MaxText = 500;
    private const int MaxKeepSeconds = 3_650 * 24 * 60 * 60;

    /// <summary>Validates a resource name; the error states the naming rule.</summary>
    public static string Name(string text, string what)
    {
        try
        {
            return ResourceName.Check(text, what);
        }
        catch (FormatException e)
        {
            throw RequestException.Invalid(e.Message);
        }
    }

    public static (int Offset, int Limit) Page(HttpRequest request) =>
        (
            Integer(request, "offset", 0, 0, int.MaxValue - MaxPage),
            Integer(request, "limit", DefaultPage, 1, MaxPage)
        );

    /// <summary>Reads a submission's priority.</summary>
    public static int Priority(HttpRequest request) =>
        Integer(request, "priority", 0, -WorkSpec.MaxPriority, WorkSpec.MaxPriority);

    public static int Integer(
        HttpRequest request,
        string key,
        int defaultValue,
        int minimum,
        int maximum
    ) => OptionalInteger(request, key, minimum, maximum) ?? defaultValue;

    public static int? OptionalInteger(HttpRequest request, string key, int minimum, int maximum)
    {
        if (!request.Query.TryGetValue(key, out var values))
            return null;
        return
            int.TryParse(values.ToString(), CultureInfo.InvariantCulture, out var value)
            && value >= minimum
            && value <= maximum
            ? value
            : throw RequestException.Invalid(
                $"{key}: expected an integer from {minimum} to {maximum}, got '{values}'."
            );
    }

    /// <summary>Reads a timestamp, which is UTC unless it has an offset; null if there is none.</summary>
    public static DateTimeOffset? Time(HttpRequest request, string key)
    {
        if (Text(request, key) is not { } text)
            return null;
        return TimeInput.TryParse(text, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : throw RequestException.Invalid(
                $"{key}: expected a timestamp such as 2026-01-31T12:00:00Z, got '{text}'.{TimeInput.Hint(text)}"
            );
    }

    /// <summary>Reads the optional result retention period.</summary>
    public static TimeSpan? KeepFor(HttpRequest request) =>
        OptionalInteger(request, "keepSeconds", 60, MaxKeepSeconds) is { } seconds
            ? TimeSpan.FromSeconds(seconds)
            : null;

    /// <summary>Reads a boolean query parameter that defaults to false.</summary>
    public static bool Flag(HttpRequest request, string key) =>
        Text(request, key) is { } value && Flag(key, value);

    /// <summary>Reads true or false.</summary>
    public static bool Flag(string key, string value) =>
        bool.TryParse(value, out var flag)
            ? flag
            : throw RequestException.Invalid($"{key}: expected true or false, got '{value}'.");

    /// <summary>Returns a string of at most 500 characters, or null. Rejects NUL, which fails a query on PostgreSQL.</summary>
    public static string? Text(HttpRequest request, string key)
    {
        var value = RawText(request, key);
        return value?.Contains('\0', StringComparison.Ordinal) is true
            ? throw RequestException.Invalid($"{key}: expected text without the character U+0000.")
            : value;
    }

    /// <summary>Returns a string of at most 500 characters, or null. The caller must keep any NUL out of database queries.</summary>
    public static string? RawText(HttpRequest request, string key)
    {
        var value = request.Query[key].ToString();
        if (value.Length > MaxText)
            throw RequestException.Invalid(
                $"{key}: expected at most {MaxText} characters, got {value.Length}."
            );
        return value.Length == 0 ? null : value;
    }
}
