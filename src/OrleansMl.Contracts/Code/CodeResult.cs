using System.Text.Json;

namespace OrleansMl.Contracts.Code;

/// <summary>The result of a script or notebook. If the task fails, this result is stored as the task's checkpoint.</summary>
public sealed record CodeResult
{
    /// <summary>The exit code, or 128 plus the number of the signal that killed the process; null if the cluster stopped it.</summary>
    public int? ExitCode { get; init; }

    /// <summary>The JSON object that the code wrote to the file <c>OML_RESULTS_FILE</c>; empty if it wrote none.</summary>
    public IReadOnlyDictionary<string, JsonElement> Results { get; init; } =
        new Dictionary<string, JsonElement>();

    /// <summary>The names of the task's files that came from the output folder, such as <c>outputs/model.onnx</c>.</summary>
    public IReadOnlyList<string> Outputs { get; init; } = [];

    /// <summary>The dataset versions that the code received, by file name without <c>.parquet</c>.</summary>
    public IReadOnlyDictionary<string, string> Datasets { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The environment in which the code ran: its name, launcher, and image or interpreter.</summary>
    public string Environment { get; init; } = "";

    /// <summary>The IDs of the MLflow runs that the code created in all attempts, newest first; at most 1,000.</summary>
    public IReadOnlyList<string> Runs { get; init; } = [];
}
