using System.Text.Json;
using OrleansMl.Cli.Work;

[assembly: ResultText<PublishedFeaturesText, JsonElement>("features")]

namespace OrleansMl.Cli.Work;

/// <summary>Prints the result of publishing feature views, with all its notes.</summary>
internal sealed class PublishedFeaturesText : IResultText<JsonElement>
{
    public static void Show(CliSession session, JsonElement result)
    {
        var views = string.Join(", ", result.GetProperty("published").EnumerateArray());
        var outcome = views.Length == 0 ? "already up to date" : $"published {views}";
        session.Line($"{outcome}; snapshot {result.GetProperty("snapshot")}");
        foreach (var note in result.GetProperty("notes").EnumerateArray())
            session.Line($"note: {note}");
    }
}
