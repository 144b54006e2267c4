using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Console.Work;

/// <summary>Names tasks and their outcomes for people.</summary>
internal static class TaskNames
{
    // For each kind: the words before its subject, and the list that has the subject's page.
    private static readonly Dictionary<string, (string Action, string? Area)> Kinds = new()
    {
        ["backfill"] = ("Backfill", "flows"),
        ["code-search"] = ("Tune", null),
        ["evaluate"] = ("Evaluate", "models"),
        ["features"] = ("Publish features", "features"),
        ["flow"] = ("Flow", "flows"),
        ["import"] = ("Import", "datasets"),
        ["label"] = ("Label", "labelings"),
        ["label-analysis"] = ("Analyze labeling", "labelings"),
        ["lineage"] = ("Index lineage", null),
        ["promote"] = ("Promote", "models"),
        ["report"] = ("Report", "models"),
        ["quantize"] = ("Quantize", "models"),
        ["screen"] = ("Screen", "datasets"),
        ["training-set"] = ("Join features to", "datasets"),
        ["validate"] = ("Validate", "datasets"),
    };

    /// <summary>Returns a title such as "Validate deliveries@3".</summary>
    public static string Title(string kind, string? subject)
    {
        var action = Kinds.TryGetValue(kind, out var known) ? known.Action : Capitalize(kind);
        return subject is null ? action : $"{action} {subject}";
    }

    /// <summary>Returns the address of the page of a task's subject; null if it has none.</summary>
    public static string? SubjectHref(WorkSnapshot task)
    {
        if (task.Subject is null || Kinds.GetValueOrDefault(task.Spec.Kind).Area is not { } area)
            return null;

        var page = $"{area}/{Uri.EscapeDataString(task.Subject.Split('@', ',')[0])}";
        return task.Spec.Kind == "flow" ? $"{page}?run={task.Id}" : page;
    }

    /// <summary>Returns the text and color of a task's status. A task that succeeded with a negative result is not green.</summary>
    public static (string Text, string Kind) Outcome(
        string kind,
        WorkPhase phase,
        bool isRejected
    ) =>
        (isRejected, kind) switch
        {
            (false, _) => (DisplayFormat.Words(phase), Pill.Of(phase)),
            (true, "validate") => ("data rejected", "bad"),
            (true, "promote") => ("not promoted", "warn"),
            _ => ("step rejected", "warn"),
        };

    /// <summary>Checks whether a kind's tasks are always parts of another task or of a training run.</summary>
    public static bool IsPart(string kind) =>
        kind is "trial" or "training-part" or "screen-rows" or "report-analysis";

    private static string Capitalize(string kind) =>
        kind.Length == 0 ? "Task" : char.ToUpperInvariant(kind[0]) + kind[1..].Replace('-', ' ');
}
