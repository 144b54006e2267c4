using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Flows;

/// <summary>The values that a run's steps may reference.</summary>
public sealed class StepValues
{
    // Steps read on their own threads while other steps finish.
    private ImmutableDictionary<string, JsonElement> _values;

    private StepValues(IEnumerable<KeyValuePair<string, JsonElement>> values) =>
        _values = values.ToImmutableDictionary();

    /// <summary>Creates a run's initial values.</summary>
    /// <param name="id">The run's ID.</param>
    public static StepValues Begin(FlowRunDocument run, string id, FlowPlan plan)
    {
        ArgumentNullException.ThrowIfNull(run);
        ArgumentNullException.ThrowIfNull(plan);
        var values = new Dictionary<string, JsonElement>(Parameters(plan, run.Ask?.Parameters))
        {
            ["run"] = JsonSerializer.SerializeToElement(id),
            ["cause"] = JsonSerializer.SerializeToElement(run.Cause),
            ["due"] = JsonSerializer.SerializeToElement(run.Due),
        };
        if (!plan.Document.Steps.ContainsKey(FlowPlan.Date))
            values[FlowPlan.Date] = JsonSerializer.SerializeToElement(
                TimeZoneInfo
                    .ConvertTimeBySystemTimeZoneId(
                        run.Due,
                        plan.Document.Schedule?.TimeZone ?? "UTC"
                    )
                    .ToString("yyyy-MM-dd", CultureInfo.InvariantCulture)
            );
        if (run.GetDatasetVersion() is { } version)
            values["dataset"] = JsonSerializer.SerializeToElement(version);
        // Other triggers, such as a manual run, use the newest version.
        else if (
            plan.Document.Triggers.Select(trigger => trigger.Dataset).OfType<string>().ToList()
            is [var only]
        )
            values["dataset"] = JsonSerializer.SerializeToElement(only);
        if (run.Ask?.Event is { } received)
            values["event"] = received;
        return new StepValues(values);
    }

    /// <summary>Creates the values known before any run: the flow's parameters with any overrides.</summary>
    /// <exception cref="InvalidInputException">An override names an unknown parameter.</exception>
    public static StepValues Of(FlowPlan plan, IReadOnlyDictionary<string, string>? given = null)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return new(Parameters(plan, given));
    }

    /// <summary>Checks whether a name's first segment is defined.</summary>
    public bool Has(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return _values.ContainsKey(name.Split('.')[0]);
    }

    /// <summary>Adds a step's result.</summary>
    public void Add(string step, JsonElement result) => _values = _values.SetItem(step, result);

    /// <summary>Returns a copy with one more value.</summary>
    public StepValues With(string name, JsonElement value) => new(_values.SetItem(name, value));

    /// <summary>Resolves a name such as <c>train.metrics.accuracy</c>.</summary>
    /// <exception cref="InvalidInputException">The value does not exist.</exception>
    public JsonElement Find(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        var parts = name.Split('.');
        if (!_values.TryGetValue(parts[0], out var value))
            throw new InvalidInputException(
                $"'{name}': this flow run has no value for '{parts[0]}'{parts[0] switch
                {
                    "dataset" => ". This value exists only in runs started by a dataset trigger. Write the dataset's name instead",
                    "event" => ". This value exists only in runs started by a topic trigger",
                    "item" => "; it is only available in a step with for_each",
                    _ => ", because that step was skipped or did not succeed",
                }}."
            );
        foreach (var part in parts.Skip(1))
        {
            List<JsonProperty> properties =
                value.ValueKind is JsonValueKind.Object ? [.. value.EnumerateObject()] : [];
            var place = properties.FindIndex(property => property.Name == part);
            if (place < 0)
                place = properties.FindIndex(property => AreAlike(property.Name, part));
            value =
                place >= 0
                    ? properties[place].Value
                    : throw new InvalidInputException(
                        $"'{name}': unknown field '{part}'{(properties.Count > 0 ? $"; available fields: {string.Join(", ", properties.Select(property => property.Name).Take(20))}" : "")}."
                    );
        }
        return value;
    }

    // Documents write is_blocked where JSON has isBlocked.
    internal static bool AreAlike(string name, string asked) =>
        name.Replace("_", "", StringComparison.Ordinal)
            .Equals(
                asked.Replace("_", "", StringComparison.Ordinal),
                StringComparison.OrdinalIgnoreCase
            );

    private static Dictionary<string, JsonElement> Parameters(
        FlowPlan plan,
        IReadOnlyDictionary<string, string>? given
    )
    {
        var merged = Merge(plan, given);
        return plan.Document.Steps.ContainsKey(FlowPlan.Parameters)
            ? []
            : new() { [FlowPlan.Parameters] = merged };
    }

    private static JsonElement Merge(FlowPlan plan, IReadOnlyDictionary<string, string>? given)
    {
        var usual = plan.Document.Parameters?.ToJson(name =>
            throw new InvalidInputException(
                $"parameters: a parameter's default must be a literal value, got a reference to '{name}'."
            )
        );
        var values = usual
            ?.EnumerateObject()
            .ToDictionary(value => value.Name, value => value.Value)
            ?? [];
        foreach (var (name, text) in given ?? new Dictionary<string, string>())
        {
            if (!values.TryGetValue(name, out var before))
                throw new InvalidInputException(
                    $"parameters: the flow has no parameter '{name}'{NearestName.Hint(name, [.. values.Keys])}"
                );
            var read = StepInput.Read(text);
            // A string stays a string, even 007. A list may replace a word, as for input_features: all, unless user code receives it.
            values[name] =
                before.ValueKind is JsonValueKind.String
                && (read.ValueKind is not JsonValueKind.Array || IsPassedToCode(plan, name))
                    ? JsonSerializer.SerializeToElement(text)
                    : read;
        }
        return JsonSerializer.SerializeToElement(values);
    }

    private static bool IsPassedToCode(FlowPlan plan, string parameter) =>
        plan
            .Steps.Where(step => step.Document.Do is "notebook" or "script" or "code-search")
            .SelectMany(step => step.Document.With?.Names ?? [])
            .Select(name => name.Split('.'))
            .Any(path =>
                path[0] is FlowPlan.Parameters && (path.Length == 1 || AreAlike(parameter, path[1]))
            );
}
