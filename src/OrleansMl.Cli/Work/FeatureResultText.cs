using System.Text.Json;

namespace OrleansMl.Cli.Work;

/// <summary>Prints the results of the feature store's background tasks with all their notes, however long these are.</summary>
internal static class FeatureResultText
{
    public static void ShowPublished(CliSession session, string json)
    {
        var result = JsonSerializer.Deserialize<JsonElement>(json);
        var views = string.Join(", ", result.GetProperty("published").EnumerateArray());
        var outcome = views.Length == 0 ? "already up to date" : $"published {views}";
        session.Line($"{outcome}; snapshot {result.GetProperty("snapshot")}");
        ShowNotes(session, result);
    }

    public static void ShowTrainingSet(CliSession session, string json)
    {
        var result = JsonSerializer.Deserialize<JsonElement>(json);
        session.Line($"training set {result.GetProperty("dataset")}");
        ShowNotes(session, result);
    }

    private static void ShowNotes(CliSession session, JsonElement result)
    {
        foreach (var note in result.GetProperty("notes").EnumerateArray())
            session.Line($"note: {note}");
    }
}
