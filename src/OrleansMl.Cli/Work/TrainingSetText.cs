using System.Text.Json;
using OrleansMl.Cli.Work;

[assembly: ResultText<TrainingSetText, JsonElement>("training-set")]

namespace OrleansMl.Cli.Work;

/// <summary>Prints the result of joining features to a dataset, with all its notes.</summary>
internal sealed class TrainingSetText : IResultText<JsonElement>
{
    public static void Show(CliSession session, JsonElement result)
    {
        session.Line($"training set {result.GetProperty("dataset")}");
        foreach (var note in result.GetProperty("notes").EnumerateArray())
            session.Line($"note: {note}");
    }
}
