using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Recommendations;
using OrleansMl.Core.Serving.Recommendations;
using OrleansMl.Updates.Values;

namespace OrleansMl.Gateway.Serving.Recommendations;

/// <summary>Asks for the best items for a user, a history or both. An ID is a string or an integer.</summary>
internal sealed record RecommendBody
{
    private const int MaxQuoted = 40;

    /// <summary>The user whose stored events count. An unknown user gets popular items.</summary>
    public JsonElement? User { get; init; }

    /// <summary>Events that count in addition to the user's. For similar items, send one item and 'repeats: false'.</summary>
    public IReadOnlyList<HistoryEvent>? History { get; init; }

    /// <summary>The number of items, from 1 to 1,000. Default: 10, or all candidates.</summary>
    public int? Top { get; init; }

    /// <summary>The items to leave out.</summary>
    public IReadOnlyList<JsonElement>? Exclude { get; init; }

    /// <summary>The only items to choose from. Unknown ones come last.</summary>
    public IReadOnlyList<JsonElement>? Candidates { get; init; }

    /// <summary>Whether the list may include items that the user has taken. Default: as the model was trained.</summary>
    public bool? Repeats { get; init; }

    public RecommendationRequest ToRequest() =>
        new()
        {
            User = User is { } user ? ReadId(user, "user") : null,
            History = History
                ?.Select(
                    (each, i) =>
                        new ItemEvent
                        {
                            Item = ReadId(each?.Item ?? default, $"history[{i}].item"),
                            Time = ReadTime(each!.Time, i),
                        }
                )
                .ToList(),
            Top = Top,
            Exclude = Exclude?.Select((id, i) => ReadId(id, $"exclude[{i}]")).ToList(),
            Candidates = Candidates?.Select((id, i) => ReadId(id, $"candidates[{i}]")).ToList(),
            Repeats = Repeats,
        };

    // Data frames write the integers of a column with missing values as 7.0.
    private static string ReadId(JsonElement id, string path) =>
        id.ValueKind switch
        {
            JsonValueKind.String => id.GetString()!,
            JsonValueKind.Number
                when ValueText.ToKey(id.GetRawText()) is var text
                    && text.TrimStart('-').All(char.IsAsciiDigit) => text,
            _ => throw new InvalidInputException(
                $"{path}: expected a string or an integer, got {Quote(id)}."
            ),
        };

    private static DateTimeOffset? ReadTime(JsonElement? time, int index) =>
        time is not { } value
            ? null
            : RecommendationCall.ParseTime(value.ToString())
                ?? throw new InvalidInputException(
                    $"history[{index}].time: expected a timestamp such as 2025-03-31T14:05:00Z, or a Unix time, got {Quote(value)}."
                );

    private static string Quote(JsonElement value) =>
        value.ValueKind is JsonValueKind.Undefined ? "null"
        : value.GetRawText() is { Length: > MaxQuoted } text ? text[..MaxQuoted] + "…"
        : value.GetRawText();

    /// <summary>An item that the user took.</summary>
    internal sealed record HistoryEvent
    {
        /// <summary>The item's ID.</summary>
        public required JsonElement Item { get; init; }

        /// <summary>A timestamp or a Unix time. Events without one count as the newest, in the order of the list.</summary>
        public JsonElement? Time { get; init; }
    }
}
