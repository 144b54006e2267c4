using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Security;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Search;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Flows;

/// <summary>All step kinds: the registered ones and every task kind that users may submit.</summary>
public sealed class FlowSteps(
    IEnumerable<StepKind> steps,
    WorkKinds kinds,
    IGrainFactory grains,
    WorkResultCache earlier,
    PromotionGatedModels gatedModels,
    IProjects projects,
    TimeProvider time
)
{
    private readonly Dictionary<string, StepKind> _steps = steps.ToDictionary(step => step.Name);

    public IReadOnlyList<string> Names =>
        [
            .. _steps
                .Keys.Concat(kinds.All.Where(kind => kind.IsOpen).Select(kind => kind.Name))
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>Validates a flow before it runs: the step kinds, and all document keys that do not reference step results.</summary>
    /// <param name="plan">The flow.</param>
    /// <param name="given">Parameter overrides.</param>
    /// <exception cref="InvalidInputException">A step has an unknown kind or an invalid document.</exception>
    public void Require(FlowPlan plan, IReadOnlyDictionary<string, string>? given = null)
    {
        ArgumentNullException.ThrowIfNull(plan);
        var names = Names;
        var known = StepValues.Of(plan, given);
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
        projects.Require(flow, plan.Document.GetTriggerUses());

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
        return plan.Steps.Any(step => RunsCode(step.Document.Do));
    }

    /// <summary>Returns whether a step may reuse an earlier result. Code can read data that its document does not name.</summary>
    internal bool MayReuse(StepDocument step) => step.Cache ?? !RunsCode(step.Do);

    internal StepData DataOf(string kind)
    {
        if (_steps.TryGetValue(kind, out var step))
            return step.Data;

        return kinds.TraitsOf(kind).DerivesDataset ? StepData.Derived : StepData.None;
    }

    internal bool RunsCode(string kind) => kinds.Find(kind) is { Options.RunsCode: true };

    /// <summary>Lists the resources that a step's document uses.</summary>
    /// <exception cref="InvalidInputException">The document is invalid.</exception>
    internal IEnumerable<ResourceUse> GetUses(string kind, string document) =>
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
            // Drop the line numbers, which refer to an internal draft.
            var wrong = (error.Details ?? [])
                .Take(new DocumentLimits().MaxErrors)
                .Where(detail => !draft.Open.Any(path => IsAbout(detail, path)))
                .Select(detail => detail.Message)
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

    /// <summary>Checks whether an error may stem from an unresolved value: it concerns that value, or its container but not the container's keys.</summary>
    private static bool IsAbout(ApiErrorDetail error, string open)
    {
        return error.Path is { } path
            && (IsWithin(path, open) || (IsWithin(open, path) && error.Key is null));

        static bool IsWithin(string inner, string outer) =>
            inner.StartsWith(outer, StringComparison.Ordinal)
            && inner.ElementAtOrDefault(outer.Length) is '\0' or '.' or '[';
    }

    /// <summary>Runs a step.</summary>
    /// <exception cref="InvalidInputException">The step is invalid or failed.</exception>
    public async Task<StepResult> RunAsync(string kind, StepCall call, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(call);
        if (projects.Any)
            projects.Require(call.Id, GetUses(kind, call.Document));

        if (call.FlowHasPromotionStep)
            await GrainRetry.CallAsync(
                async () =>
                {
                    await gatedModels.KeepAsync(kind, call, stop);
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
        // A cached result avoids persisting a new task. A task that has already started resumes, even if its references now resolve
        // differently.
        var found = call is { IsFirst: true, MayReuse: true }
            ? await GrainRetry.CallAsync(() => FindAsync(call.Id, spec, stop), time, stop)
            : null;
        var done = found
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

    /// <summary>Returns a step's execution ID, such as <c>work/ID</c>, or null if there is nothing to inspect.</summary>
    public string? GetExecutionId(string kind, string id) =>
        _steps.TryGetValue(kind, out var step) ? step.GetExecutionId(id) : $"work/{id}";

    /// <summary>Cancels a step's execution.</summary>
    public Task CancelAsync(string kind, string id) =>
        _steps.TryGetValue(kind, out var step)
            ? step.CancelAsync(id)
            : AwaitedWork.CancelAsync(grains.GetGrain<IWorkGrain>(id), time);
}
