using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;

namespace OrleansMl.Core.Flows;

/// <summary>
/// Which steps of a run have ended, and whose turn is next. Does no I/O; all that it knows follows from the document and the ended steps,
/// so that another silo goes on from these. Not thread-safe.
/// </summary>
public sealed class FlowCourse
{
    private readonly FlowRunDocument _run;
    private readonly FlowPlan _plan;
    private readonly StepValues _values;
    private readonly KeptResults _kept;
    private readonly TimeProvider _time;

    /// <summary>Steps by their names in the run.</summary>
    private readonly Dictionary<string, FlowStep> _steps = [];

    /// <summary>Of steps that are done for a list, how many items it has.</summary>
    private readonly Dictionary<string, int> _items = [];
    private readonly HashSet<string> _started = [];
    private readonly Dictionary<string, int> _tries = [];

    /// <summary>Steps that were skipped behind one that failed or was refused.</summary>
    private readonly HashSet<string> _cutOff = [];

    /// <param name="run">What is run.</param>
    /// <param name="id">The run's id.</param>
    /// <param name="plan">The flow.</param>
    /// <param name="before">Where an earlier attempt had got to; null: nowhere. What failed there is tried again.</param>
    /// <param name="time">The clock.</param>
    public FlowCourse(
        FlowRunDocument run,
        string id,
        FlowPlan plan,
        FlowRun? before,
        TimeProvider time
    )
    {
        (_run, _plan, _time) = (run, plan, time);
        _values = StepValues.Begin(run, id, plan);
        _kept = new KeptResults(plan);
        foreach (var step in before?.Steps ?? [])
        {
            _tries[step.Name] = step.Tries;
            // A list's result is not written down: it is made of its items' again.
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

    /// <summary>The run as it is.</summary>
    public FlowRun Run =>
        new()
        {
            Flow = _run.Flow,
            Revision = _run.Revision,
            Cause = _run.Cause,
            Steps = [.. _plan.Steps.SelectMany(step => Rows(step.Name))],
        };

    /// <summary>How many steps there are so far.</summary>
    public int Size => _plan.Steps.Count + _items.Values.Sum();

    /// <summary>How many steps have ended, and how many there are so far.</summary>
    public (int Ended, int All) Count =>
        (_steps.Values.Count(step => step.Phase >= FlowStepPhase.Succeeded), Size);

    /// <summary>What went wrong; null: nothing.</summary>
    public string? Failure =>
        _plan
            .Steps.SelectMany(step => Rows(step.Name))
            .FirstOrDefault(step =>
                step.Phase is FlowStepPhase.Failed or FlowStepPhase.Refused
                && !_items.ContainsKey(step.Name)
            )
            is { } failed
            ? $"step '{failed.Name}' {(failed.Phase is FlowStepPhase.Failed ? "failed" : "refused")}: {failed.Reason}"
            : null;

    /// <summary>The steps whose turn has come; each is given once.</summary>
    public IReadOnlyList<DueStep> Next()
    {
        List<DueStep> due = [];
        // What is skipped at once may let others go on.
        for (var before = -1; before != _steps.Count; )
        {
            before = _steps.Count;
            foreach (var step in _plan.Steps)
            {
                if (
                    !_started.Contains(step.Name)
                    && !HasEnded(step.Name)
                    && step.Needs.All(HasEnded)
                )
                    due.AddRange(Begin(step));
            }
        }
        return due;
    }

    /// <summary>Notes that a try of a step begins.</summary>
    public void Start(FlowStep step)
    {
        ArgumentNullException.ThrowIfNull(step);
        _steps[step.Name] = step;
    }

    /// <summary>Notes a step's end.</summary>
    public void End(FlowStep step)
    {
        ArgumentNullException.ThrowIfNull(step);
        var name = step.Name.Split('[')[0];
        int? items = name == step.Name ? null : _items[name];
        _steps[step.Name] = step = _kept.Fit(step, name, items);
        if (items is not null)
            EndList(name);
        else if (step is { Phase: FlowStepPhase.Succeeded, Result: { } result })
            _values.Add(step.Name, result);
    }

    private List<DueStep> Begin(PlannedStep step)
    {
        try
        {
            if (WhyNot(step) is { } reason)
            {
                if (step.Needs.Any(IsBroken))
                    _cutOff.Add(step.Name);
                End(Ended(step.Name, FlowStepPhase.Skipped) with { Reason = reason });
                return [];
            }
            _started.Add(step.Name);
            var values =
                step.Document.With?.Names.Contains("failure") == true
                    ? _values.With("failure", JsonSerializer.SerializeToElement(Failure ?? ""))
                    : _values;
            if (step.Document.ForEach is not { } list)
                return [new DueStep(step.Name, step, values, _tries.GetValueOrDefault(step.Name))];
            return BeginList(step, list.ToJson(values.Find), values);
        }
        catch (InvalidInputException error)
        {
            End(Ended(step.Name, FlowStepPhase.Failed) with { Reason = error.Message });
            return [];
        }
    }

    private List<DueStep> BeginList(PlannedStep step, JsonElement list, StepValues values)
    {
        if (list.ValueKind is not JsonValueKind.Array)
            throw new InvalidInputException($"for_each: expected a list, got {list.GetRawText()}.");
        var count = list.GetArrayLength();
        if (count + Size > FlowPlan.MostSteps)
            throw new InvalidInputException(
                $"for_each: a run has at most {FlowPlan.MostSteps} steps, and this list has {count} items."
            );
        _items[step.Name] = count;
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
        EndList(step.Name);
        return due;
    }

    /// <summary>A list has ended with its last item; its result is a list of theirs.</summary>
    private void EndList(string name)
    {
        var places = Enumerable.Range(0, _items[name]);
        // The last ones end last.
        if (!places.Reverse().All(index => HasEnded($"{name}[{index}]")))
            return;
        var items = places.Select(index => _steps[$"{name}[{index}]"]).ToList();
        var result = JsonSerializer.SerializeToElement(items.Select(item => item.Result));
        var worst = items.Select(item => item.Phase).DefaultIfEmpty(FlowStepPhase.Succeeded).Max();
        _steps[name] = Ended(name, worst) with
        {
            Reason = items.Find(item => item.Phase == worst)?.Reason,
            WasThere = items.TrueForAll(item => item.WasThere),
        };
        _values.Add(name, result);
    }

    /// <summary>Why a step isn't done; null: it is.</summary>
    private string? WhyNot(PlannedStep step)
    {
        var other = step
            .Needs.Select(name => _steps[name])
            .FirstOrDefault(need => need.Phase is not FlowStepPhase.Succeeded);
        switch (step.Document.When)
        {
            case StepCase.Succeeded when other is not null:
                return $"'{other.Name}' {(other.Phase is FlowStepPhase.Failed ? "failed" : $"was {other.Phase.ToString().ToLowerInvariant()}")}";
            case StepCase.Failed when !step.Needs.Any(IsBroken):
                return "nothing failed before it";
            default:
                return step.Condition is { } condition && !condition.Holds(_values.Find)
                    ? $"{step.Document.If} does not hold"
                    : null;
        }
    }

    private bool IsBroken(string name) =>
        _steps[name].Phase is FlowStepPhase.Failed or FlowStepPhase.Refused
        || _cutOff.Contains(name);

    private FlowStep Ended(string name, FlowStepPhase phase) =>
        new()
        {
            Name = name,
            Phase = phase,
            EndedAt = _time.GetUtcNow(),
        };

    private bool HasEnded(string name) =>
        _steps.GetValueOrDefault(name) is { Phase: >= FlowStepPhase.Succeeded };

    private IEnumerable<FlowStep> Rows(string name)
    {
        yield return Row(name);
        for (var i = 0; i < _items.GetValueOrDefault(name); i++)
            yield return Row($"{name}[{i}]");

        FlowStep Row(string one) =>
            _steps.GetValueOrDefault(one)
            ?? new FlowStep
            {
                Name = one,
                Tries = _tries.GetValueOrDefault(one),
                Phase = _started.Contains(name) ? FlowStepPhase.Running : FlowStepPhase.Waiting,
            };
    }
}
