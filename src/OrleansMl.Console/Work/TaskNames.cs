using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Console.Work;

/// <summary>Names tasks and their outcomes for people, as their kinds specify.</summary>
internal static class TaskNames
{
    /// <summary>Returns a title such as "Validate deliveries@3".</summary>
    public static string Title(this WorkKinds kinds, string kind, string? subject)
    {
        var action = kinds.TraitsOf(kind).Title ?? Capitalize(kind);
        return subject is null ? action : $"{action} {subject}";
    }

    /// <summary>Returns the address of the page of a task's subject; null if it has none.</summary>
    public static string? SubjectHref(this WorkKinds kinds, WorkSnapshot task)
    {
        var traits = kinds.TraitsOf(task.Spec.Kind);
        if (task.Subject is null || (traits.CreatesSubject && task.Result is null))
            return null;

        var name = Uri.EscapeDataString(task.Subject.Split('@', ',')[0]);
        return traits
            .SubjectPage?.Replace("{subject}", name, StringComparison.Ordinal)
            .Replace("{task}", task.Id, StringComparison.Ordinal);
    }

    /// <summary>Returns the text and color of a task's status. A task that succeeded with a negative result is not green.</summary>
    public static (string Text, string Kind) Outcome(
        this WorkKinds kinds,
        string kind,
        WorkPhase phase,
        bool isRejected
    )
    {
        if (!isRejected)
            return (DisplayFormat.Words(phase), Pill.Of(phase));

        var (text, isError) = kinds.TraitsOf(kind).RejectedStatus;
        return (text, isError ? "bad" : "warn");
    }

    private static string Capitalize(string kind) =>
        kind.Length == 0 ? "Task" : char.ToUpperInvariant(kind[0]) + kind[1..].Replace('-', ' ');
}
