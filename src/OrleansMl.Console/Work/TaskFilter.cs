using Microsoft.AspNetCore.Http;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Work;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Console.Work;

/// <summary>The filters of the task list. An empty filter matches every task.</summary>
/// <param name="Text">A part of the title, ID, submitter or error.</param>
/// <param name="Kind">The task's kind.</param>
/// <param name="State">One of <see cref="States"/>.</param>
internal sealed record TaskFilter(string Text, string Kind, string State)
{
    private const string Rejected = "rejected";

    /// <summary>The phases, and the state of tasks that succeeded with a negative result.</summary>
    public static IReadOnlyList<string> States { get; } =
    [.. Enum.GetValues<WorkPhase>().Select(phase => DisplayFormat.Words(phase)), Rejected];

    public bool IsEmpty => this is { Text: "", Kind: "", State: "" };

    /// <summary>The catalog's statuses to read.</summary>
    public string[] Statuses =>
        State switch
        {
            "" => [],
            Rejected => [nameof(WorkPhase.Succeeded)],
            _ => [Enum.Parse<WorkPhase>(State, ignoreCase: true).ToString()],
        };

    /// <exception cref="RequestException">The state is unknown: 400.</exception>
    public static TaskFilter Read(HttpRequest request)
    {
        var filter = new TaskFilter(Value("q"), Value("kind"), Value("phase"));
        return filter.State.Length == 0 || States.Contains(filter.State)
            ? filter
            : throw RequestException.Invalid(
                $"phase: unknown phase '{filter.State}'; expected one of {string.Join(", ", States)}."
            );

        string Value(string name) => request.Query[name].ToString().Trim();
    }

    public bool Matches(WorkSummary task, WorkKinds kinds)
    {
        if (Kind.Length == 0 ? kinds.TraitsOf(task.Kind).IsPart : task.Kind != Kind)
            return false;
        if (State.Length > 0 && task.IsRejected != (State == Rejected))
            return false;

        return Has(kinds.Title(task.Kind, task.Subject))
            || Has(task.Id)
            || Has(task.SubmittedBy)
            || Has(task.Error);
    }

    private bool Has(string? value) =>
        value?.Contains(Text, StringComparison.OrdinalIgnoreCase) == true;
}
