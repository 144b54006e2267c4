using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Security;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Search;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Flows;

/// <summary>All kinds of steps: those that are registered, and every kind of work that people may submit.</summary>
public sealed class FlowSteps(
    IEnumerable<StepKind> steps,
    WorkKinds kinds,
    IGrainFactory grains,
    WorkResultCache earlier,
    PromotionGatedModels judged,
    IProjects projects,
    TimeProvider time
)
{
    private readonly Dictionary<string, StepKind> _steps = steps.ToDictionary(step => step.Name);

    /// <summary>Their names.</summary>
    public IReadOnlyList<string> Names =>
        [
            .. _steps
                .Keys.Concat(kinds.All.Where(kind => kind.IsOpen).Select(kind => kind.Name))
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>Checks what can be known before a run: the kinds of steps, and of their documents all keys that name no results.</summary>
    /// <param name="plan">The flow.</param>
    /// <param name="given">Values in place of its own.</param>
    /// <exception cref="InvalidInputException">A step is of no kind that there is, or its document is wrong.</exception>
    public void Require(FlowPlan plan, IReadOnlyDictionary<string, string>? given = null)
    {
        ArgumentNullException.ThrowIfNull(plan);
        var (names, known) = (Names, StepValues.Of(plan, given));
        foreach (var step in plan.Steps)
        {
            var name = step.Document.Do;
            if (!names.Contains(name))
                throw new InvalidInputException(
                    $"steps.{step.Name}.do: unknown step type '{name}'{NearestName.Hint(name, names)}"
                );
            try
            {
                Check(name, step.Document.With?.Draft(known) ?? ("{}", []));
            }
            catch (InvalidInputException error)
            {
                throw new InvalidInputException($"steps.{step.Name}.with: {error.Message}", error);
            }
        }
    }

    /// <summary>
    /// Checks a flow's triggers, and the steps whose documents are known before a run, against the flow's project. Every step is
    /// checked again when it starts.
    /// </summary>
    /// <exception cref="Contracts.Trust.AccessRefusedException">The flow uses a resource outside its project.</exception>
    public void RequireProject(string flow, FlowPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        if (!projects.Any)
            return;

        projects.RequireNoProjectName(flow);
        projects.Require(flow, plan.Document.Triggers.SelectMany(trigger => trigger.GetUses()));

        var known = StepValues.Of(plan);
        foreach (var step in plan.Steps)
        {
            if (step.Document.With?.Draft(known) is (var document, []))
                projects.Require(flow, GetUses(step.Document.Do, document));
        }
    }

    /// <summary>Returns a warning for each reference to a result field that its step does not have. Nested fields are not checked.</summary>
    public IEnumerable<string> FindUnknownResults(FlowPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return from step in plan.Steps
            from reference in step.References
            let problem = CheckReference(plan, reference)
            where problem is not null
            select $"steps.{step.Name}: {problem}";
    }

    private string? CheckReference(FlowPlan plan, string reference)
    {
        if (
            reference.Split('.') is not [var source, var field, ..]
            || plan.Document.Steps.GetValueOrDefault(source) is not { ForEach: null } step
        )
            return null;

        var fields = _steps.TryGetValue(step.Do, out var own)
            ? own.ResultFields
            : WorkKind.Find(kinds.All, step.Do, fromOutside: true).ResultFields;
        return fields.Count == 0 || fields.Any(name => StepValues.AreAlike(name, field))
            ? null
            : $"step '{source}' has no result '{field}'{NearestName.Hint(field, fields)}";
    }

    /// <summary>Returns whether any step of a flow runs users' code.</summary>
    public bool RunsCode(FlowPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return plan.Steps.Any(step => kinds.Find(step.Document.Do) is { Options.RunsCode: true });
    }

    private IEnumerable<ResourceUse> GetUses(string kind, string document) =>
        _steps.TryGetValue(kind, out var step)
            ? step.GetUses(document)
            // A custom task that was already submitted keeps waiting while no silo has its type.
            : kinds.Find(kind)?.GetUses(document, []) ?? [];

    private void Check(string kind, (string Document, IReadOnlyList<string> Open) draft)
    {
        try
        {
            if (_steps.TryGetValue(kind, out var own))
                own.Check(draft.Document);
            else
                WorkKind.Find(kinds.All, kind, fromOutside: true).Check(draft.Document);
        }
        catch (InvalidInputException error) when (error.Details is not null || draft.Open.Count > 0)
        {
            // Their lines are those of the draft, which nobody has seen.
            var wrong = (error.Details ?? [])
                .Take(new DocumentLimits().MaxErrors)
                .Select(detail => detail.Message)
                .Where(message => !draft.Open.Any(path => IsAbout(message, path)))
                .ToList();
            if (wrong.Count > 0)
                throw new InvalidInputException(
                    wrong is [var only]
                        ? only
                        : $"{wrong.Count} errors:\n  {string.Join("\n  ", wrong)}",
                    error
                );
        }
    }

    /// <summary>Whether an error may come of a value that is not known yet: it is of that value, or of what holds it and not of its keys.</summary>
    private static bool IsAbout(string message, string open)
    {
        var path = message.Split(": ", 2)[0].TrimStart('.');
        return IsWithin(path, open)
            || (IsWithin(open, path) && !message.Contains("key '", StringComparison.Ordinal));

        static bool IsWithin(string inner, string outer) =>
            inner.StartsWith(outer, StringComparison.Ordinal)
            && inner.ElementAtOrDefault(outer.Length) is '\0' or '.' or '[';
    }

    /// <summary>Does a step.</summary>
    /// <param name="kind">Its kind.</param>
    /// <param name="call">What is to be done.</param>
    /// <param name="stop">Ends it.</param>
    /// <exception cref="InvalidInputException">It can't be done, or failed.</exception>
    public async Task<StepResult> RunAsync(string kind, StepCall call, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(call);
        if (projects.Any)
            projects.Require(call.Id, GetUses(kind, call.Document));

        if (call.IsJudged)
            await GrainRetry.CallAsync(
                async () =>
                {
                    await judged.KeepAsync(kind, call, stop);
                    return true;
                },
                time,
                stop
            );
        if (_steps.TryGetValue(kind, out var step))
            return await step.RunAsync(call, stop);
        var spec = new WorkSpec
        {
            Kind = kind,
            Document = call.Document,
            SubmittedBy = call.By,
            Again = !call.MayReuse,
        };
        // What was done before needs no work of its own, which would have to be written down; what was begun goes on, whatever names mean since.
        var found = call is { IsFirst: true, MayReuse: true }
            ? await GrainRetry.CallAsync(() => FindAsync(call.Id, spec, stop), time, stop)
            : null;
        var done =
            found
            ?? await AwaitedWork.DoAsync(grains.GetGrain<IWorkGrain>(call.Id), spec, time, stop);
        if (done.Phase is not WorkPhase.Succeeded)
            throw new InvalidInputException(done.Error ?? "the task was cancelled");
        var result = JsonSerializer.Deserialize<JsonElement>(done.Result!);
        return new StepResult(
            result,
            $"work/{done.ReusedFromId ?? done.Id}",
            found is not null || done.ReusedFromId is not null,
            Text("refusal")
        )
        {
            Note = Text("reason"),
        };

        string? Text(string name) =>
            result.ValueKind is JsonValueKind.Object
            && result.TryGetProperty(name, out var text)
            && text.ValueKind is JsonValueKind.String
                ? text.GetString()
                : null;
    }

    private async Task<WorkSnapshot?> FindAsync(string id, WorkSpec spec, CancellationToken stop)
    {
        var kind = WorkKind.Find(kinds.All, spec.Kind, fromOutside: true);
        var derivation = await earlier.DeriveAsync(kind, id, spec, stop);
        var found = await earlier.FindAsync(kind, derivation, stop);
        if (found is not null || derivation is not { Operation: SearchWork.Kind })
            return found;

        // Repeating a search would register a duplicate model. Its first input is its dataset version.
        var dataset = DatasetVersionId.Parse(
            derivation.Inputs[0]["data/".Length..],
            CultureInfo.InvariantCulture
        );
        var respelled = DatasetSpelling.Toggle(spec.Document, dataset);
        var hash = earlier.HashOf(kind, id, respelled, derivation.Inputs);
        return await earlier.FindAsync(kind, derivation with { Hash = hash }, stop);
    }

    /// <summary>What does a step: <c>work/ID</c>; null: nothing that can be looked at.</summary>
    public string? GetExecutionId(string kind, string id) =>
        _steps.TryGetValue(kind, out var step) ? step.GetExecutionId(id) : $"work/{id}";

    /// <summary>Stops what a step has begun.</summary>
    public Task CancelAsync(string kind, string id) =>
        _steps.TryGetValue(kind, out var step)
            ? step.CancelAsync(id)
            : AwaitedWork.CancelAsync(grains.GetGrain<IWorkGrain>(id), time);
}
