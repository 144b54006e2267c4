using System.Text.Json;
using System.Text.Json.Nodes;

namespace OrleansMl.Client.Reports;

/// <summary>A request for a model report.</summary>
public sealed record ReportRequest
{
    /// <summary>The model, as <c>name@version</c> or <c>name@alias</c>. A name alone selects the latest version.</summary>
    public required string Model { get; init; }

    /// <summary>Whether to compute the full report instead of the short one. The full report needs a compute slot (a CPU or GPU device).</summary>
    public bool Full { get; init; }

    /// <summary>The dataset to evaluate on, as <c>name</c> or <c>name@version</c>, or null to use the model's training dataset.</summary>
    public string? Dataset { get; init; }

    /// <summary>
    /// The dataset split to evaluate on: <c>test</c>, <c>validation</c>, <c>train</c> or <c>all</c>. By default, a report on the training
    /// dataset uses the held-out rows, and a report on another dataset uses all rows.
    /// </summary>
    public string? Split { get; init; }

    /// <summary>The column with the ground truth, or null to use the model's first target column.</summary>
    public string? Label { get; init; }

    /// <summary>The columns to group the rows by. The report shows the metrics of each group.</summary>
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>Additional settings of the <c>report</c> task by name, such as <c>seed</c>. Each setting's value is a string, number, boolean or list.</summary>
    public IReadOnlyDictionary<string, object> Settings { get; init; } =
        new Dictionary<string, object>();

    /// <summary>Returns the task's definition.</summary>
    internal string ToJson()
    {
        var document = new JsonObject { ["model"] = Model, ["full"] = Full };
        foreach (
            var (key, value) in new[] { ("dataset", Dataset), ("split", Split), ("label", Label) }
        )
        {
            if (value is not null)
                document[key] = value;
        }
        if (Groups.Count > 0)
            document["groups"] = JsonSerializer.SerializeToNode(Groups);
        foreach (var (key, value) in Settings)
            document[key] = JsonSerializer.SerializeToNode(value);
        return document.ToJsonString();
    }
}
