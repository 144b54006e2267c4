using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Events;

/// <summary>Validates events, topics and groups. Each error names the item and the expected and actual values.</summary>
public static class EventChecks
{
    /// <summary>The maximum number of events per call.</summary>
    public const int MaxBatch = 1_000;

    private const int MaxDepth = 64;

    /// <summary>Checks a topic's or a group's name.</summary>
    /// <exception cref="InvalidInputException">The name is invalid.</exception>
    public static void Name(string name, string what)
    {
        try
        {
            ResourceName.Check(name, what);
        }
        catch (FormatException e)
        {
            throw new InvalidInputException(e.Message, e);
        }
    }

    /// <summary>Validates a topic's name and settings.</summary>
    /// <exception cref="InvalidInputException">A value is out of its range.</exception>
    public static void Topic(string name, TopicSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        Name(name, "topic");
        Ranges(spec);
    }

    /// <summary>Checks events before they are appended.</summary>
    /// <exception cref="InvalidInputException">An event exceeds a limit or is wrongly marked as JSON.</exception>
    public static void Events(string topic, IReadOnlyList<EventMessage> events, int maxEventBytes)
    {
        ArgumentNullException.ThrowIfNull(events);
        if (events.Count is < 1 or > MaxBatch)
            throw new InvalidInputException(
                $"events: expected 1 to {MaxBatch} events per request, got {events.Count}."
            );
        for (var i = 0; i < events.Count; i++)
        {
            var at = events[i] ?? throw new InvalidInputException($"events[{i}] is null.");
            Field(at.Id, 1, i, "id");
            if (at.Key is not null)
                Field(at.Key, 1, i, "key");
            Field(at.Type, 0, i, "type");
            if (at.Data.Length > maxEventBytes)
                throw new InvalidInputException(
                    $"events[{i}]: expected a payload of at most {maxEventBytes} bytes in topic '{topic}', got {at.Data.Length}; upload large payloads to the artifact store and send the artifact ID in the event."
                );
            if (at.IsJson)
                Json(at.Data, i);
        }
    }

    /// <summary>Validates a group of external consumers.</summary>
    /// <exception cref="InvalidInputException">A value is out of its range.</exception>
    public static void Group(string name, ConsumerGroupSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        Name(name, "consumer group");
        Ranges(spec);
        if (string.IsNullOrEmpty(spec.Start))
            throw new InvalidInputException(
                "start: expected earliest, latest, a timestamp or partition positions, got an empty value."
            );
    }

    /// <summary>Checks a subscription.</summary>
    /// <exception cref="InvalidInputException">A value is missing, out of range or inconsistent.</exception>
    public static void Subscription(string topic, string name, SubscriptionSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        Group(name, GroupOf(spec));
        Name(spec.Model, "model");
        Name(spec.Output, "topic");
        if (spec.Output == topic)
            throw new InvalidInputException(
                $"output: must differ from the input topic '{topic}'; otherwise each prediction would be consumed as a new event."
            );
        Ranges(spec);
        NotNull(spec.Version, "version", "a string");
        NotNull(spec.Input, "input", "an object");
        NotNull(spec.Input.Path, "input.path", "a string");
        NotNull(spec.Input.Fields, "input.fields", "an object");
        foreach (var (input, path) in spec.Input.Fields)
            NotNull(path, $"input.fields.{input}", "a string");
        if (spec.Input.Fields.Count > 0 && spec.Input.Format != EventInputFormat.Instance)
            throw new InvalidInputException(
                "input.fields: only allowed when input.format is 'instance'."
            );
    }

    /// <summary>Derives a subscription's consumer group settings.</summary>
    public static ConsumerGroupSpec GroupOf(SubscriptionSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        return new() { Start = spec.Start, MaxTries = spec.MaxTries };
    }

    /// <summary>Validates a short string.</summary>
    /// <exception cref="InvalidInputException">The string is too short or too long.</exception>
    public static void Text(string? text, int min, string what)
    {
        if (text?.Contains('\0', StringComparison.Ordinal) is true)
            throw new InvalidInputException(
                $"{what}: expected {min} to {EventMessage.MaxTextLength} characters without NUL, got a NUL character."
            );
        if (!IsText(text, min))
            throw new InvalidInputException(
                $"{what}: expected {min} to {EventMessage.MaxTextLength} characters without NUL, got {text?.Length ?? 0}."
            );
    }

    private static bool IsText(string? text, int min) =>
        text is { Length: <= EventMessage.MaxTextLength }
        && text.Length >= min
        && !text.Contains('\0', StringComparison.Ordinal);

    // Formats the field's name only for an error, because this runs for every event.
    private static void Field(string? text, int min, int index, string name)
    {
        if (!IsText(text, min))
            Text(text, min, $"events[{index}].{name}");
    }

    private static void Json(ReadOnlyMemory<byte> data, int index)
    {
        try
        {
            var reader = new Utf8JsonReader(
                data.Span,
                new JsonReaderOptions { MaxDepth = MaxDepth }
            );
            while (reader.Read())
                continue;
        }
        catch (JsonException e)
        {
            throw new InvalidInputException(
                $"events[{index}].data: expected one JSON value: {e.Message}",
                e
            );
        }
    }

    // A YAML key without a value deserializes to null, even for a non-nullable type.
    private static void NotNull(object? value, string key, string expected)
    {
        if (value is null)
            throw new InvalidInputException(
                $"{key}: expected {expected}, got null; omit it to use the default."
            );
    }

    private static void Ranges(object spec)
    {
        var problems = string.Join(' ', DeclaredRanges.PolicyProblems(spec, ""));
        if (problems.Length > 0)
            throw new InvalidInputException(problems);
    }
}
