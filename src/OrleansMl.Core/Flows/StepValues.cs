using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Flows;

/// <summary>The values that a run's steps may name.</summary>
public sealed class StepValues
{
    private const int MostText = 4_000;
    private readonly Dictionary<string, JsonElement> _values;

    private StepValues(Dictionary<string, JsonElement> values) => _values = values;

    /// <summary>Those that are there from the beginning.</summary>
    /// <param name="run">The run.</param>
    /// <param name="id">Its id.</param>
    /// <param name="plan">The flow.</param>
    public static StepValues Begin(FlowRunDocument run, string id, FlowPlan plan)
    {
        ArgumentNullException.ThrowIfNull(run);
        ArgumentNullException.ThrowIfNull(plan);
        const string Data = "data/";
        var values = new Dictionary<string, JsonElement>
        {
            ["run"] = JsonSerializer.SerializeToElement(id),
            ["cause"] = JsonSerializer.SerializeToElement(run.Cause),
            ["due"] = JsonSerializer.SerializeToElement(run.Due),
            ["values"] = Merge(
                plan.Document.Values?.ToJson(name =>
                    throw new InvalidInputException($"values: '{name}' can't be named here.")
                ),
                run.Ask?.Values
            ),
        };
        if (run.Cause.StartsWith(Data, StringComparison.Ordinal))
            values["dataset"] = JsonSerializer.SerializeToElement(run.Cause[Data.Length..]);
        // For another cause, as by hand, it is the newest version.
        else if (
            plan.Document.Triggers.Select(trigger => trigger.Dataset).OfType<string>().ToList()
            is [var only]
        )
            values["dataset"] = JsonSerializer.SerializeToElement(only);
        if (run.Ask?.Event is { } received)
            values["event"] = received;
        return new StepValues(values);
    }

    /// <summary>Adds a step's result.</summary>
    public void Add(string step, JsonElement result) => _values[step] = result;

    /// <summary>The same with one more.</summary>
    public StepValues With(string name, JsonElement value) =>
        new(new Dictionary<string, JsonElement>(_values) { [name] = value });

    /// <summary>A value by its name: <c>train.metrics.accuracy</c>.</summary>
    /// <exception cref="InvalidInputException">There is none.</exception>
    public JsonElement Find(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        var parts = name.Split('.');
        if (!_values.TryGetValue(parts[0], out var value))
            throw new InvalidInputException(
                $"'{name}': this run has no {parts[0]}{parts[0] switch
                {
                    "dataset" => ", which only a new version of a dataset brings",
                    "event" => ", which only a topic brings",
                    _ => "; its step was skipped or did not succeed",
                }}."
            );
        foreach (var part in parts.Skip(1))
        {
            List<JsonProperty> properties =
                value.ValueKind is JsonValueKind.Object ? [.. value.EnumerateObject()] : [];
            var place = properties.FindIndex(property => AreAlike(property.Name, part));
            value =
                place >= 0
                    ? properties[place].Value
                    : throw new InvalidInputException(
                        $"'{name}': there is no '{part}'{(properties.Count > 0 ? $"; there are {string.Join(", ", properties.Select(property => property.Name).Take(20))}" : "")}."
                    );
        }
        return value;
    }

    /// <summary>Of a result what later steps may need: single values and short lists. The whole stays where it was made.</summary>
    public static JsonElement Shorten(JsonElement result) =>
        result.ValueKind is JsonValueKind.Object
            ? JsonSerializer.SerializeToElement(
                result
                    .EnumerateObject()
                    .Where(property => property.Value.GetRawText().Length <= MostText)
                    .ToDictionary(property => property.Name, property => property.Value)
            )
            : result;

    // is_blocked is isBlocked: documents write the one, JSON has the other.
    private static bool AreAlike(string name, string asked) =>
        name.Replace("_", "", StringComparison.Ordinal)
            .Equals(
                asked.Replace("_", "", StringComparison.Ordinal),
                StringComparison.OrdinalIgnoreCase
            );

    private static JsonElement Merge(JsonElement? usual, IReadOnlyDictionary<string, string>? given)
    {
        var values =
            usual?.EnumerateObject().ToDictionary(value => value.Name, value => value.Value) ?? [];
        foreach (var (name, text) in given ?? new Dictionary<string, string>())
            values[name] = values.ContainsKey(name)
                ? StepInput.Read(text)
                : throw new InvalidInputException(
                    $"values: the flow has no value '{name}'{NearestName.Hint(name, [.. values.Keys])}"
                );
        return JsonSerializer.SerializeToElement(values);
    }
}
