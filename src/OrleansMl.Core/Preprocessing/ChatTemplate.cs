using System.Runtime.InteropServices;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Preprocessing.Jinja;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Core.Preprocessing;

/// <summary>A tokenizer's Jinja template for conversations, with the variables that <c>transformers</c> gives it.</summary>
/// <param name="Source">The template.</param>
/// <param name="SpecialTokens">The tokens by their variables, such as <c>eos_token</c>.</param>
public sealed record ChatTemplate(string Source, IReadOnlyDictionary<string, string> SpecialTokens)
    : IChatTemplate
{
    /// <summary>The function with which templates write today's date. It returns a fixed day, so that results are reproducible.</summary>
    public const string DateFunction = "strftime_now";

    /// <summary>Each turn of the assistant takes two renderings of the messages before it.</summary>
    private const int MaxMessages = 1_000;

    private const int MaxRange = 100_000;

    /// <summary>A template chooses the text of its own errors.</summary>
    private const int MaxErrorLength = 500;

    private static readonly (string Code, string Text)[] FixedDate =
    [
        ("%Y", "2025"),
        ("%m", "01"),
        ("%d", "01"),
        ("%-d", "1"),
        ("%b", "Jan"),
        ("%B", "January"),
        ("%H", "00"),
        ("%M", "00"),
        ("%S", "00"),
    ];

    private Func<TemplateScope, string?> Compiled => field ??= TemplateStatements.Compile(Source);

    /// <inheritdoc/>
    public string RenderPrompt(IReadOnlyList<JsonElement> messages) =>
        Render(messages, messages.Count, addsPrompt: true);

    /// <inheritdoc/>
    public (string Text, IReadOnlyList<Range> Turns) Render(
        IReadOnlyList<JsonElement> messages,
        int learnedFrom
    )
    {
        var text = Render(messages, messages.Count, addsPrompt: false);
        List<Range> turns = [];
        for (var i = Math.Max(1, learnedFrom); i < messages.Count; i++)
        {
            // OpenAI's files give a turn the weight 0 to keep it out of the loss.
            if (
                Conversation.RoleOf(messages[i]) == Conversation.Assistant
                && !(
                    messages[i].TryGetProperty("weight", out var weight)
                    && weight.GetRawText() is "0" or "0.0"
                )
            )
                turns.Add(FindTurn(messages, i, text));
        }

        return (text, turns);
    }

    /// <summary>A turn follows the prompt of the messages before it, and lasts as far as a conversation that ends with it agrees with the whole.</summary>
    private Range FindTurn(IReadOnlyList<JsonElement> messages, int index, string text)
    {
        var prompt = Render(messages, index, addsPrompt: true);
        var shorter = Render(messages, index + 1, addsPrompt: false);
        var start = text.AsSpan().CommonPrefixLength(prompt);
        if (start == prompt.Length && text.StartsWith(shorter, StringComparison.Ordinal))
            return start..shorter.Length;

        // Some templates write the last turn differently, or move the system message there.
        var content = Conversation.ContentOf(messages[index])
            is { ValueKind: JsonValueKind.String } value
            ? value.GetString()!.Split("</think>")[^1].Trim()
            : "";
        var own = shorter.LastIndexOf(content, StringComparison.Ordinal);
        if (
            content.Length == 0
            || own < 0
            || Locate(messages, index, content, text) is not (>= 0 and var found)
        )
            throw new InvalidInputException(
                $"the assistant's turn in message {index + 1} cannot be found in the text that the chat template writes."
            );

        var end = found + text.AsSpan(found).CommonPrefixLength(shorter.AsSpan(own));
        return (start == prompt.Length && start <= found ? start : found)..end;
    }

    /// <summary>Finds a turn's content as the first place at which the text depends on it.</summary>
    private int Locate(IReadOnlyList<JsonElement> messages, int index, string content, string text)
    {
        var other = JsonElement.Parse(
            $$"""{"role": "{{Conversation.Assistant}}", "content": "\uE000"}"""
        );
        var changed = Render(
            [.. messages.Take(index), other, .. messages.Skip(index + 1)],
            messages.Count,
            addsPrompt: false
        );
        return text.IndexOf(
            content,
            text.AsSpan().CommonPrefixLength(changed),
            StringComparison.Ordinal
        );
    }

    private string Render(IReadOnlyList<JsonElement> messages, int count, bool addsPrompt)
    {
        if (count > MaxMessages)
            throw new InvalidInputException(
                $"expected a conversation of at most {MaxMessages:N0} messages, got {count:N0}."
            );

        var variables = ToVariables(messages.Take(count));
        var bytes = messages
            .Take(count)
            .Sum(message => (long)JsonMarshal.GetRawUtf8Value(message).Length);
        try
        {
            var template = Compiled;
            var scope = CreateScope(new TemplateBudget(count, bytes));
            scope["messages"] = variables;
            scope["add_generation_prompt"] = addsPrompt;
            template(scope);
            return scope.Output.ToString();
        }
        catch (FormatException error)
        {
            throw new InvalidInputException(
                $"the model's chat template cannot be applied: {string.Concat(error.Message.EnumerateRunes().Take(MaxErrorLength))}.",
                error
            );
        }
        catch (SystemException error)
            when (error
                    is InvalidCastException
                        or ArithmeticException
                        or InsufficientExecutionStackException
            )
        {
            throw new InvalidInputException(
                "the model's chat template cannot be applied: it uses a value of the wrong type, or nests too deeply.",
                error
            );
        }
    }

    private static List<object?> ToVariables(IEnumerable<JsonElement> messages)
    {
        try
        {
            return [.. messages.Select(ToVariable)];
        }
        catch (InvalidOperationException error)
        {
            throw new InvalidInputException(
                $"expected a conversation of valid Unicode text: {error.Message}",
                error
            );
        }
    }

    // Parquet and data frames give every message the keys of all others, as nulls.
    private static object? ToVariable(JsonElement message) =>
        TemplateValues.ToMapping([
            .. message
                .EnumerateObject()
                .Where(member => member.Value.ValueKind is not JsonValueKind.Null)
                .Select(member => (member.Name, TemplateValues.FromJson(member.Value))),
            ("role", Conversation.RoleOf(message)),
            (
                "content",
                (
                    Conversation.ContentOf(message) is { } content
                        ? TemplateValues.FromJson(content)
                        : null
                ) ?? ""
            ),
        ]);

    private TemplateScope CreateScope(TemplateBudget budget)
    {
        var scope = new TemplateScope(budget);
        foreach (var (name, token) in SpecialTokens)
            scope[name] = token;

        scope["tools"] = null;
        scope["documents"] = null;
        scope["dict"] = object? (TemplateArguments arguments) => arguments.Named;
        scope["namespace"] = scope["dict"];
        scope["raise_exception"] = object? (TemplateArguments arguments) =>
            throw new FormatException(TemplateValues.ToText(arguments.Get(0)).TrimEnd('.'));
        scope[DateFunction] = object? (TemplateArguments arguments) =>
            FixedDate.Aggregate(TemplateValues.ToText(arguments.Get(0)), (text, part) =>
            {
                scope.Spend((long)text.Length * part.Text.Length);
                return text.Replace(part.Code, part.Text, StringComparison.Ordinal);
            });
        scope["range"] = object? (TemplateArguments arguments) =>
        {
            var (start, stop) = arguments.Positional is [var only]
                ? (0, TemplateValues.Require<long>(only))
                : (
                    TemplateValues.Require<long>(arguments.Get(0)),
                    TemplateValues.Require<long>(arguments.Get(1))
                );
            var step = TemplateValues.Require<long>(arguments.Get(2, otherwise: 1L));
            var count = Math.Max(0, (stop - start + step - Math.Sign(step)) / step);
            scope.SpendOnItems(Math.Min(count, MaxRange));
            return count <= MaxRange
                ? Enumerable.Range(0, (int)count).Select(object? (i) => start + (i * step)).ToList()
                : throw new FormatException($"a range has more than {MaxRange:N0} numbers");
        };
        return scope;
    }
}
