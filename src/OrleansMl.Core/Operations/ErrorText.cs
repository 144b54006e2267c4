using System.Text.RegularExpressions;

namespace OrleansMl.Core.Operations;

public static partial class ErrorText
{
    /// <summary>Removes the stack trace that Orleans puts into the message of a rejected call. It belongs only in the log.</summary>
    public static string WithoutStackTrace(string message) =>
        Frame().Match(message) is { Success: true } first
            ? message[..first.Index].TrimEnd()
            : message;

    [GeneratedRegex(@"\n +at [^\s(]+\(", RegexOptions.NonBacktracking)]
    private static partial Regex Frame();
}
