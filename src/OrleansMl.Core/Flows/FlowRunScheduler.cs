using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;

namespace OrleansMl.Core.Flows;

/// <summary>
/// Tracks the steps of a flow run and decides which are ready to start. Performs no I/O: its state follows from the flow's document
/// and the ended steps, so another silo can resume the run from them. Not thread-safe.
/// </summary>
public sealed class FlowRunScheduler
{
    private readonly FlowRunDocument _run;
    private readonly FlowPlan _plan;
    private readonly StepValues _values;
    private readonly StepResultTruncation _retainedResults;
    private readonly TimeProvider _time;

    /// <summary>Steps by name; the items of a <c>for_each</c> step are named <c>step[index]</c>.</summary>
    private readonly Dictionary<string, FlowStep> _steps = [];

    /// <summary>The number of items of each <c>for_each</c> step.</summary>
    private readonly Dictionary<string, int> _itemCounts = [];
    private readonly HashSet<string> _started = [];
    private readonly Dictionary<string, int> _tries = [];

    /// <summary>Steps that were skipped because an upstream step failed or was rejected.</summary>
    private readonly HashSet<string> _skippedAfterFailure = [];

    /// <summary>Creates the state of a new or resumed run.</summary>
    /// <param name="run">The run's document.</param>
    /// <param name="plan">The flow's plan.</param>
    /// <param name="before">The state reached by an earlier attempt, or null. Steps that did not succeed there run again.</param>
    public FlowRunScheduler(
        FlowRunDocument run,
        string id,
        FlowPlan plan,
        FlowRun? before,
        TimeProvider time
    )
    {
        _run = run;
        _plan = plan;
        _time = time;
        _values = StepValues.Begin(run, id, plan);
        _retainedResults = new StepResultTruncation(plan);

        foreach (var step in before?.Steps ?? [])
        {
            _tries[step.Name] = step.Tries;
            // The result of a for_each step is not stored; it is rebuilt from its items' results.
            if (
                step.Phase is not FlowStepPhase.Succeeded
                || plan.Document.Steps.GetValueOrDefault(step.Name)?.ForEach is not null
            )
                continue;

            _steps[step.Name] = step;
            if (step.Result is { } result)
                _values.Add(step.Name, result);
        }
    }

    /// <summary>The current state of the run.</summary>
    public FlowRun Run =>
        new()
        {
            Flow = _run.Flow,
            Revision = _run.Revision,
            Cause = _run.Cause,
            Steps = [.. _plan.Steps.SelectMany(step => GetStepWithItems(step.Name))],
        };

    /// <summary>The number of steps, including the items of <c>for_each</c> steps expanded so far.</summary>
    public int Size => _plan.Steps.Count + _itemCounts.Values.Sum();

    /// <summary>The number of ended steps, and the total so far.</summary>
    public (int Ended, int All) Count =>
        (_steps.Values.Count(step => step.Phase >= FlowStepPhase.Succeeded), Size);

    /// <summary>Describes the first step that failed or was rejected; null if there is none.</summary>
    public string? Failure
    {
        get
        {
            // A for_each step only mirrors its worst item, so report the item.
            var failed = _plan
                .Steps.SelectMany(step => GetStepWithItems(step.Name))
                .FirstOrDefault(step =>
                    step.Phase is FlowStepPhase.Failed or FlowStepPhase.Refused
                    && !_itemCounts.ContainsKey(step.Name)
                );
            if (failed is null)
                return null;

            var outcome = failed.Phase is FlowStepPhase.Failed ? "failed" : "was rejected";
            return $"step '{failed.Name}' {outcome}: {failed.Reason}";
        }
    }

    /// <summary>Returns the steps that are ready to start. Each step is returned only once.</summary>
    public IReadOnlyList<DueStep> Next()
    {
        List<DueStep> due = [];
        // A skipped step ends immediately and may unblock others, so repeat until nothing changes.
        for (var stepCount = -1; stepCount != _steps.Count; )
        {
            stepCount = _steps.Count;
            foreach (var step in _plan.Steps)
            {
                if (
                    !_started.Contains(step.Name)
                    && !HasEnded(step.Name)
                    && step.Needs.All(HasEnded)
                )
                    due.AddRange(Schedule(step));
            }
        }
        return due;
    }

    /// <summary>Records the start of a step's attempt.</summary>
    public void Start(FlowStep step)
    {
        ArgumentNullException.ThrowIfNull(step);
        _steps[step.Name] = step;
    }

    /// <summary>Records the end of a step.</summary>
    public void End(FlowStep step)
    {
        ArgumentNullException.ThrowIfNull(step);
        var name = step.Name.Split('[')[0];
        int? items = name == step.Name ? null : _itemCounts[name];
        step = _retainedResults.Fit(step, name, items);
        _steps[step.Name] = step;
        if (items is not null)
            EndForEachIfComplete(name);
        else if (step is { Phase: FlowStepPhase.Succeeded, Result: { } result })
            _values.Add(step.Name, result);
    }

    private List<DueStep> Schedule(PlannedStep step)
    {
        try
        {
            if (GetSkipReason(step) is { } reason)
            {
                if (step.Needs.Any(FailedAtOrUpstream))
                    _skippedAfterFailure.Add(step.Name);
                End(CreateEndedStep(step.Name, FlowStepPhase.Skipped) with { Reason = reason });
                return [];
            }

            _started.Add(step.Name);
            var values =
                step.Document.With?.Names.Contains("failure") == true
                    ? _values.With("failure", JsonSerializer.SerializeToElement(Failure ?? ""))
                    : _values;
            if (step.Document.ForEach is not { } list)
                return [new DueStep(step.Name, step, values, _tries.GetValueOrDefault(step.Name))];
            return ExpandForEach(step, list.ToJson(values.Find), values);
        }
        catch (InvalidInputException error)
        {
            End(CreateEndedStep(step.Name, FlowStepPhase.Failed) with { Reason = error.Message });
            return [];
        }
    }

    private List<DueStep> ExpandForEach(PlannedStep step, JsonElement list, StepValues values)
    {
        if (list.ValueKind is not JsonValueKind.Array)
            throw new InvalidInputException($"for_each: expected a list, got {list.GetRawText()}.");

        var count = list.GetArrayLength();
        if (count + Size > FlowPlan.MaxSteps)
            throw new InvalidInputException(
                $"for_each: the list has too many items ({count}). Each item adds a step, and a flow run can have at most {FlowPlan.MaxSteps} steps."
            );

        _itemCounts[step.Name] = count;
        List<DueStep> due = [];
        foreach (var (index, item) in list.EnumerateArray().Index())
        {
            var name = $"{step.Name}[{index}]";
            if (!HasEnded(name))
                due.Add(
                    new DueStep(
                        name,
                        step,
                        values.With("item", item),
                        _tries.GetValueOrDefault(name)
                    )
                );
        }

        EndForEachIfComplete(step.Name);
        return due;
    }

    /// <summary>Ends a <c>for_each</c> step once all its items have ended. Its result is the list of their results.</summary>
    private void EndForEachIfComplete(string name)
    {
        var indexes = Enumerable.Range(0, _itemCounts[name]);
        // Check from the end, where an unfinished item is most likely.
        if (!indexes.Reverse().All(index => HasEnded($"{name}[{index}]")))
            return;

        var items = indexes.Select(index => _steps[$"{name}[{index}]"]).ToList();
        var result = JsonSerializer.SerializeToElement(items.Select(item => item.Result));
        var worst = items.Select(item => item.Phase).DefaultIfEmpty(FlowStepPhase.Succeeded).Max();
        _steps[name] = CreateEndedStep(name, worst) with
        {
            Reason = items.Find(item => item.Phase == worst)?.Reason,
            IsCached = items.TrueForAll(item => item.IsCached),
        };
        _values.Add(name, result);
    }

    /// <summary>Returns the reason to skip a step, or null if it should run.</summary>
    private string? GetSkipReason(PlannedStep step)
    {
        var unsuccessful = step
            .Needs.Select(name => _steps[name])
            .FirstOrDefault(need => need.Phase is not FlowStepPhase.Succeeded);

        switch (step.Document.When)
        {
            case StepCase.Succeeded when unsuccessful is not null:
                return unsuccessful.Phase switch
                {
                    FlowStepPhase.Failed => $"'{unsuccessful.Name}' failed",
                    FlowStepPhase.Refused => $"'{unsuccessful.Name}' was rejected",
                    _ =>
                        $"'{unsuccessful.Name}' was {unsuccessful.Phase.ToString().ToLowerInvariant()}",
                };
            case StepCase.Failed when !step.Needs.Any(FailedAtOrUpstream):
                return "no upstream step failed";
            default:
                return step.Condition is { } condition && !condition.Holds(_values.Find)
                    ? $"the condition {step.Document.If} is false"
                    : null;
        }
    }

    private bool FailedAtOrUpstream(string name) =>
        _steps[name].Phase is FlowStepPhase.Failed or FlowStepPhase.Refused
        || _skippedAfterFailure.Contains(name);

    private FlowStep CreateEndedStep(string name, FlowStepPhase phase) =>
        new()
        {
            Name = name,
            Phase = phase,
            EndedAt = _time.GetUtcNow(),
        };

    private bool HasEnded(string name) =>
        _steps.GetValueOrDefault(name) is { Phase: >= FlowStepPhase.Succeeded };

    private IEnumerable<FlowStep> GetStepWithItems(string name)
    {
        yield return GetStep(name);
        for (var i = 0; i < _itemCounts.GetValueOrDefault(name); i++)
            yield return GetStep($"{name}[{i}]");

        FlowStep GetStep(string stepName) =>
            _steps.GetValueOrDefault(stepName)
            ?? new FlowStep
            {
                Name = stepName,
                Tries = _tries.GetValueOrDefault(stepName),
                Phase = _started.Contains(name) ? FlowStepPhase.Running : FlowStepPhase.Waiting,
            };
    }
}
