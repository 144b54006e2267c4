using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Work;

/// <summary>What a task is about and whether its result is negative, for lists and pages.</summary>
/// <param name="Subject">The resource or file that the task works on; null if its document names none.</param>
/// <param name="Rejection">The reason why a task that succeeded rejected its input; otherwise null.</param>
internal sealed record TaskDescription(string? Subject, string? Rejection)
{
    private const int MaxSubjectLength = 200;

    // The document keys that name a task's subject, the most specific first.
    private static readonly string[] SubjectKeys =
    [
        "flow",
        "entry",
        "labeling",
        "model",
        "dataset",
        "views",
        "run",
        "script",
        "notebook",
        "training",
        "start",
    ];

    public static TaskDescription Of(WorkState task, WorkKinds kinds)
    {
        if (task.Spec is not { } spec)
            return new(null, null);

        var outcome = task.Result is null
            ? null
            : kinds.TraitsOf(spec.Kind).ReadOutcome(task.Result);
        return new(outcome?.Subject ?? FindSubject(task), outcome?.Rejection);
    }

    private static string? FindSubject(WorkState task)
    {
        if (
            FindName(Parse(task.Spec!.Document)) is not { Length: > 0 and <= MaxSubjectLength } name
        )
            return null;

        // The lineage has the version that "latest" or an alias resolved to.
        var prefix = $"{name.Split('@')[0]}@";
        return task.Derivation?.Inputs.Take(1)
            .Select(input => input.Split('/', 2)[^1])
            .FirstOrDefault(input => input.StartsWith(prefix, StringComparison.Ordinal))
            ?? name;
    }

    private static string? FindName(JsonNode? node) =>
        node switch
        {
            JsonObject mapping => SubjectKeys
                .Select(key => FindName(mapping[key]))
                .FirstOrDefault(name => name is not null),
            JsonArray list => string.Join(", ", list.Select(FindName)),
            // Several lines are an embedded document.
            JsonValue value when value.TryGetValue(out string? text) && !text.Contains('\n') =>
                text,
            _ => null,
        };

    private static JsonNode? Parse(string document)
    {
        try
        {
            return JsonNode.Parse(YamlJson.Convert(document));
        }
        catch (Exception error) when (error is InvalidInputException or JsonException)
        {
            // The task's kind accepts larger documents than this parser. Such a task is listed by its ID.
            return null;
        }
    }
}
