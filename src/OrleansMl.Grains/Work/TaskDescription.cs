using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Datasets;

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

    public static TaskDescription Of(WorkState task) =>
        task.Spec is { } spec
            ? new(
                FindSubject(task),
                task.Result is null ? null : FindRejection(spec.Kind, task.Result)
            )
            : new(null, null);

    private static string? FindSubject(WorkState task)
    {
        if (task is { Spec.Kind: ImportWork.Kind, Result: { } result })
            return Read<ImportedDataset>(result)?.Dataset.ToString();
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
            JsonValue value when value.TryGetValue(out string? text) => text,
            _ => null,
        };

    private static string? FindRejection(string kind, string result) =>
        kind switch
        {
            ValidateWork.Kind => Read<DataReport>(result)?.Refusal,
            PromoteWork.Kind when Read<PromotedVersion>(result) is { IsPromoted: false } declined =>
                declined.Reason,
            FlowRunDocument.Kind => Read<FlowRun>(result)
                ?.Steps.Where(step => step.Phase is FlowStepPhase.Refused)
                .Select(step => $"step '{step.Name}': {step.Reason}")
                .FirstOrDefault(),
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

    private static T? Read<T>(string result)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize<T>(result, ContractsJson.Options);
        }
        catch (JsonException)
        {
            // A result of an earlier release must not keep its task from loading.
            return null;
        }
    }
}
